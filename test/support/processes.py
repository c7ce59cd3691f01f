"""Daemons that run, for the tests of those who look for them in /proc."""

import time


class Processes:
    """A /proc with one Corosync, which may be another one."""

    def __init__(self, directory):
        self.directory = directory
        (directory / "sys/kernel/random").mkdir(parents=True)
        self.boot("b1")
        self.set_boot_time(time.time())
        self.start(100, 5000)

    def boot(self, name):
        (self.directory / "sys/kernel/random/boot_id").write_text(f"{name}\n")

    def set_boot_time(self, seconds):
        (self.directory / "stat").write_text(f"cpu 1 2 3\nbtime {int(seconds)}\n")

    def start(self, pid, ticks, name="corosync"):
        process = self.directory / str(pid)
        process.mkdir(exist_ok=True)
        (process / "comm").write_text(f"{name}\n")
        (process / "stat").write_text(f"{pid} (a) b) " + "0 " * 19 + f"{ticks} 0 0\n")

    def end(self, pid):
        for file in (self.directory / str(pid)).iterdir():
            file.unlink()
        (self.directory / str(pid)).rmdir()
