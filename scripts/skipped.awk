# Reads Surefire's XML reports, and prints each skipped test method with its reason.
# allowed: the file that lists the permitted skips. strict: if 1, any other skip makes the exit status 1.
function attribute(line, name) {
  if (!match(line, " " name "=\"[^\"]*\"")) return ""
  return substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}

# A disabled test has a message, and a failed assumption a stack trace.
function reason(line, text) {
  text = attribute(line, "message")
  if (text == "" && index(line, "CDATA[")) text = substr(line, index(line, "CDATA[") + 6)
  sub(/\]\]>.*/, "", text)
  sub(/^[a-z0-9.]*TestAbortedException: */, "", text)
  sub(/^Assumption failed: skipped: /, "", text)
  gsub(/&quot;|&apos;/, "'", text)
  gsub(/&#10;/, " ", text)
  gsub(/&gt;/, ">", text)
  gsub(/&lt;/, "<", text)
  gsub(/&amp;/, "\\&", text)
  return text == "" ? "no reason given" : text
}

BEGIN { while ((getline < allowed) > 0) listed[$1] }

/^ *<testcase / { testcase = $0 }

/^ *<skipped[ \/>]/ {
  class = attribute(testcase, "classname")
  method = attribute(testcase, "name")
  sub(/.*\./, "", class)
  sub(/[^A-Za-z0-9_].*/, "", method)
  test = method == "" ? class : class "#" method
  if (seen[test, reason($0)]++) next
  if (!skipped++) print "\nSkipped:"
  printf "  %s: %s\n", test, reason($0)
  if (!(class in listed || test in listed)) unlisted = unlisted " " test
}

END {
  if (strict != 1 || unlisted == "") exit 0
  printf "These tests must run, or be listed in scripts/allowed-skips.txt:%s\n", unlisted
  exit 1
}
