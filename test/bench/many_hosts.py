"""What the proof that the Hadoop hosts report again costs, with 300 and with 3,000 of them.

The API is a process on loopback. Host and master share this one, without Salt's transport and without the
pauses between looks. A tenth of the hosts stays away. It takes one look before the stop, and two after it.
"""

import contextlib
import datetime
import json
import multiprocessing
import statistics
import time
import tracemalloc
from http.server import BaseHTTPRequestHandler, HTTPServer

import figures
from masters import PAIR, FakeMaster

from _cmha.actions import managed_hosts
from _cmha.cloudera import api, api_inventory
from _cmha.master import client
from _cmha.util import polling

SIZES = (300, 3000)
RUNS = 3
FUNCTION = "cmha_api.inventory"
REPORT = {"service": {"seen": ["cms1"], "answers": {}}, "health": "good", "silent": {}}
# What the full view has beside the heartbeat, about 2 kB
DETAILS = {
    "roleRefs": [{"clusterName": "Cluster 1", "serviceName": "hdfs", "roleName": "r" * 48}] * 6,
    "healthChecks": [{"name": "HOST_AGENT_LOG_DIRECTORY_FREE_SPACE", "summary": "GOOD"}] * 16,
}


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        hosts = self._list_hosts() if "/hosts" in self.path else []
        self.send_response(200)
        self.end_headers()
        self.wfile.write(
            b"v19" if "version" in self.path else json.dumps({"items": hosts}).encode()
        )

    def log_message(self, *_):
        pass

    def _list_hosts(self):
        now = datetime.datetime.now(datetime.timezone.utc).isoformat()
        first = self.server.first = self.server.first or now
        return [
            {
                "hostId": f"{n:036}",
                "hostname": f"worker{n}.example.com",
                "lastHeartbeat": now if n % 10 else first,
                **DETAILS,
            }
            for n in range(self.server.size)
        ]


class Clock:
    now = 0

    def monotonic(self):
        return self.now

    def sleep(self, _):
        self.now += managed_hosts.USUAL_WAIT_SECONDS


@contextlib.contextmanager
def serving(size):
    with HTTPServer(("127.0.0.1", 0), Api) as server:
        server.size, server.first = size, None
        process = multiprocessing.get_context("fork").Process(target=server.serve_forever)
        process.start()
        try:
            yield api.Login(f"http://127.0.0.1:{server.server_port}", "reader", "may only look")
        finally:
            process.terminate()


def prove(login, size):
    """Returns the line for the screen."""

    def answer(host, *words):
        returned = {"ret": api_inventory.ask(login, *words), "retcode": 0}
        return client._answer(host, FUNCTION, returned)

    watch = managed_hosts.Watch(
        FakeMaster({FUNCTION: answer}), "east", {**PAIR, "api_hosts": ["h1"]}
    )
    watch.look_before_stop(REPORT)
    watch.follow("cms2", ())
    (result,) = watch.summary()["managed_hosts"]
    assert (result["expected"], len(result["missing"])) == (size, size // 10), result["line"]
    return result["line"]


def measure(size):
    seconds = []
    for _ in range(RUNS):
        with serving(size) as login:
            began = time.process_time()
            line = prove(login, size)
            seconds.append(time.process_time() - began)
    with serving(size) as login:
        tracemalloc.start()
        prove(login, size)
        peak = tracemalloc.get_traced_memory()[1]
        tracemalloc.stop()
    return {
        "processor seconds": statistics.median(seconds),
        "peak MiB": peak / 2**20,
        "hosts named": line.count("worker"),
    }


def main():
    managed_hosts.time = polling.time = Clock()
    few, many = map(measure, SIZES)
    print(f"{'Hadoop hosts':18} {SIZES[0]:7} {SIZES[1]:7}   ratio")
    for name in few:
        print(f"{name:18} {few[name]:7.2f} {many[name]:7.2f} {many[name] / few[name]:7.1f}")
    figures.keep(many_hosts=dict(zip(SIZES, (few, many))))


if __name__ == "__main__":
    main()
