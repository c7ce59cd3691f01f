"""An ordinary user of the master, who types Salt's commands with sudo."""

import programs

NAME = "admin"
SUDO = ("runuser", "-u", NAME, "--", "sudo")


def create(lab):
    programs.install(lab, "master", "sudo")
    lab.on("master", "useradd", "--create-home", NAME)
    lab.write("master", f"/etc/sudoers.d/{NAME}", f"{NAME} ALL=(root) NOPASSWD: ALL\n")
