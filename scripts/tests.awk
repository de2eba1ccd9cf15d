# Filters Maven's test output down to progress, each failure with its stack trace, the totals, and the commands that
# rerun the failed tests. Exits with 1 if a test failed or none ran.
# command: test, it, soak or lint. every: the number of tests between progress lines when not on a terminal.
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
    inTrace = 1
  }
  next
}

/^\[(INFO|ERROR|WARNING)\]/ { inTrace = 0 }

inTrace { print; next }

# The totals of one module.
/^\[(INFO|ERROR|WARNING)\] Tests run: / {
  split(substr($0, index($0, "Tests run")), counts, /[^0-9]+/)
  run += counts[2]
  failures += counts[3]
  errors += counts[4]
  skipped += counts[5]
  next
}

# Errors outside the tests, such as those of the compiler.
/^\[ERROR\]/ && (!testing || /\.java:\[|Failed to execute|forked VM|timeout|crashed/) && !/\[Help|[Rr]e-run Maven|full stack trace|For more information|resume the build| -rf :|^\[ERROR\] *$/ { print }

/BUILD FAILURE/ { broken = 1 }

END {
  if (tty) printf "\r\033[K" > "/dev/stderr"
  if (run > 0) printf "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d\n", run, failures, errors, skipped
  else if (!broken) print "No test matches the selection."
  for (each in repeat) printf "to rerun: ./dev %s -Dtest=%s\n", (command == "lint" ? "test" : command), each
  if (failures + errors > 0) print "Test output is in target/surefire-reports of each module."
  if (failures + errors > 0 || broken) printf "Maven's output is in target/%s.log.\n", command
  exit (run == 0 || failures + errors > 0)
}
