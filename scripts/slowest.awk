# Reads the testcase elements of Surefire's reports, and prints the number of test methods and the ten slowest ones.
# The time of a method includes all of its parameters.
function attribute(name) {
  match($0, " " name "=\"[^\"]*\"")
  return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}

{
  class = attribute("classname")
  method = attribute("name")
  sub(/[^A-Za-z0-9_].*/, "", method)
  seconds[class "#" method] += attribute("time")
}

END {
  for (each in seconds) methods++
  if (methods == 0) exit
  printf "\nThe slowest of %d test method%s:\n", methods, methods == 1 ? "" : "s"
  for (rank = 1; rank <= 10 && rank <= methods; rank++) {
    slowest = ""
    for (each in seconds) if (slowest == "" || seconds[each] > seconds[slowest]) slowest = each
    name = slowest
    sub(/.*\./, "", name)
    printf "%7.1f s  %s\n", seconds[slowest], name
    delete seconds[slowest]
  }
}
