"""On a host: 127.0.0.2 is a silent name server, and 127.0.0.3 one that knows the balancer's name."""

import socket
import struct

silent, working = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(2))
silent.bind(("127.0.0.2", 53))
working.bind(("127.0.0.3", 53))
while True:
    query, client = working.recvfrom(512)
    is_known = query[12:] == b"\3cms\7example\3com\0\0\1\0\1"
    head = query[:2] + struct.pack("!5H", 0x8180, 1, is_known, 0, 0)
    record = struct.pack("!3HIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton("192.0.2.2")
    working.sendto(head + query[12:] + record * is_known, client)
