# What one does with a clone. Each target installs what it needs.
.PHONY: demo test test-quick test-lab test-all lab lab-down lint bench bench-clients bench-commands bench-healing bench-patch bench-sites campaign cibs coverage dist fuzz mutants survival two-faults walk

# FENCING=1: with a BMC for each host, in place of the third host
demo:
	@FENCING=$(FENCING) test/lab/demo

test:
	@test/run

test-quick:
	@test/run test-quick

test-lab:
	@test/run test-lab

# GROUP="fencing sbd": only these, see test/runner/groups.py. SINCE=COMMIT: only what hasn't been green since.
test-all:
	@SINCE="$(SINCE)" test/run $(or $(GROUP),test-all)

lab:
	@test/lab/up

lab-down:
	@test/lab/down

lint:
	@test/run lint

# The package for Salt's spm, in dist/
dist:
	@test/run dist

bench:
	@test/run bench

bench-clients:
	@test/run bench-clients

bench-commands:
	@SIZES="$(SIZES)" RUNS="$(RUNS)" test/run bench-commands

bench-patch:
	@test/run bench-patch

# START=190: with a server that takes so many seconds to start
bench-healing:
	@START="$(START)" test/run bench-healing

coverage:
	@test/run coverage

bench-sites:
	@SITES="$(SITES)" QUICK="$(QUICK)" test/run bench-sites

campaign:
	@ROUNDS="$(ROUNDS)" SEED="$(SEED)" PAIR="$(PAIR)" PROTECTION="$(PROTECTION)" FAULT="$(FAULT)" HOLD="$(HOLD)" \
		FAULTS="$(FAULTS)" WORK="$(WORK)" HIGHSTATES="$(HIGHSTATES)" LINKS="$(LINKS)" LAB="$(LAB)" KEEP="$(KEEP)" test/run campaign

cibs:
	@test/cibs $(CIBS)

fuzz:
	@test/run fuzz

# FILES="checks/recovery.py": only these rows of test/mutants/table.toml
mutants:
	@test/run mutants $(FILES)

survival:
	@CMHA_CHANGES=all test/run try test/booted/status/test_would_it_fail_over.py test/booted/status/test_would_it_work.py

two-faults:
	@test/run two-faults

walk:
	@STORIES="$(STORIES)" SEED="$(SEED)" test/run walk
