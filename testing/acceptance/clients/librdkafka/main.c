/* Checks common uses of librdkafka: main [transactions|consumers|admin|failures]…. Without arguments, runs all
 * checks. */
#include "check.h"

#include <stdio.h>
#include <string.h>

static bool selected(int argc, char **argv, const char *part) {
  for (int i = 1; i < argc; i++)
    if (!strcmp(argv[i], part)) return true;
  return argc == 1;
}

int main(int argc, char **argv) {
  if (!bootstrap()) {
    fprintf(stderr, "BOOTSTRAP is not set\n");
    return 2;
  }
  printf("      librdkafka %s\n", rd_kafka_version_str());
  if (selected(argc, argv, "admin")) check_admin();
  if (selected(argc, argv, "transactions")) check_transactions();
  if (selected(argc, argv, "consumers")) {
    check_consumers("classic");
    if (rd_kafka_version() >= 0x020c0000) check_consumers("consumer");
  }
  if (selected(argc, argv, "failures")) check_failures();
  return failures() ? 1 : 0;
}
