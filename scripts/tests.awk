# Filters Maven's test output down to progress, each failure with its stack trace, the totals, and the commands that
# rerun the failed tests. command: test, it or soak. every: the number of tests between progress lines when not on a
# terminal.
function progress() {
  if (tty) { printf "\r  %d tests in %d classes", tests, classes > "/dev/stderr"; fflush("/dev/stderr") }
  else if (tests >= due) { printf "  %d tests in %d classes\n", tests, classes; fflush(); due = tests + every }
}

BEGIN { due = every }

{ gsub(/\033\[[0-9;]*m/, "") }

/T E S T S/ { testing = 1; next }

/Tests run: .* -- in / {
  match($0, /Tests run: [0-9]+/)
  tests += substr($0, RSTART + 11, RLENGTH - 11)
  classes++
  inTrace = 0
  progress()
  next
}

# "[ERROR] io.dure.log.SegmentTest.name -- Time elapsed: 0.1 s <<< FAILURE!"
/<<< (FAILURE|ERROR)!/ {
  if ($2 ~ /^io\.dure\./) {
    name = $2
    sub(/^io\.dure\./, "", name)
    test = name
    sub(/\([^ ]*$/, "", test)
    method = test
    sub(/.*\./, "", method)
    sub(/\.[^.]*$/, "", test)
    sub(/.*\./, "", test)
    if (tty) printf "\r" > "/dev/stderr"
    printf "\n%s\n", $0
    repeat[test "#" method] = 1
    failed = 1
    inTrace = 1
  }
  next
}

/^\[(INFO|ERROR|WARNING)\]/ { inTrace = 0 }

inTrace { print; next }

# The totals for all classes.
/^\[(INFO|ERROR|WARNING)\] Tests run: / { if (tty) printf "\r" > "/dev/stderr"; print substr($0, index($0, "Tests run")); next }

# Errors that occur before or outside the tests.
/^\[ERROR\]/ && (!testing || /forked VM|timeout|crashed/) && !/\[Help|[Rr]e-run Maven|full stack trace|For more information|^\[ERROR\] *$/ { print }

END {
  for (each in repeat) printf "to rerun: ./dev %s -Dtest=%s\n", command, each
  if (failed) print "Test output is in broker/target/surefire-reports, and Maven's output is in target/test.log."
}
