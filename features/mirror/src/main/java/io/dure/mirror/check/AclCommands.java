package io.dure.mirror.check;

import io.dure.security.PatternType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.ShellWord;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the commands that add ACLs on a source, one per line. */
record AclCommands(Inspection inspection) {
  static final String MIRROR = "--allow-principal User:mirror --operation ";

  String grantCluster() {
    return command(MIRROR + "Describe --operation DescribeConfigs --cluster");
  }

  /** Returns the commands that add a rule for the patterns of one type. */
  String add(String rule, ResourceType type, Collection<ResourcePattern> all) {
    var any = ResourcePattern.literal(type, ResourcePattern.ANY_NAME);
    Collection<ResourcePattern> patterns = all.contains(any) ? List.of(any) : all;
    String option = " --" + type.name().toLowerCase(Locale.ROOT).replace('_', '-') + "=";
    return Stream.of(PatternType.values())
        .map(kind -> {
          String names =
              patterns.stream()
                  .filter(it -> it.type() == type && it.patternType() == kind)
                  .map(it -> option + ShellWord.quote(it.name()))
                  .collect(Collectors.joining());
          String prefixed = kind == PatternType.PREFIXED ? " --resource-pattern-type prefixed" : "";
          return names.isEmpty() ? "" : command(rule + prefixed + names);
        })
        .collect(Collectors.joining());
  }

  private String command(String arguments) {
    String broker = inspection.metadata().brokers().values().iterator().next().toString();
    return "kafka-acls.sh --bootstrap-server %s --command-config admin.properties --add %s\n"
        .formatted(ShellWord.quote(broker), arguments);
  }
}
