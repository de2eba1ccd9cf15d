package io.dure.console;

import io.dure.base.JsonWriter;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link Denial} as brokers report it to each other and to the pages.
 *
 * @param rule the text of the ACL that denies the operation; empty if no ACL allows it
 */
record ReportedDenial(
    String principal,
    String host,
    AclOperation operation,
    ResourceType type,
    String name,
    Optional<String> rule,
    long times,
    long firstMs,
    long lastMs) {

  static ReportedDenial of(Denial denial) {
    return new ReportedDenial(
        denial.principal(),
        denial.host(),
        denial.operation(),
        denial.type(),
        denial.name(),
        denial.rule().map(ReportedDenial::text),
        denial.times(),
        denial.firstMs(),
        denial.lastMs());
  }

  /** Parses the report of a broker. Denials of a kind that this release lacks are left out. */
  static List<ReportedDenial> parse(String report) {
    return PeerConsoleReply.read(report, JsonRows::parse).orElse(List.of()).stream()
        .flatMap(row -> PeerConsoleReply.read(row.toString(), _ -> parse(row)).stream())
        .toList();
  }

  private static ReportedDenial parse(Map<String, String> row) {
    return new ReportedDenial(
        row.getOrDefault("principal", ""),
        row.getOrDefault("host", ""),
        AclOperation.valueOf(row.getOrDefault("operation", "")),
        ResourceType.valueOf(row.getOrDefault("type", "")),
        row.getOrDefault("name", ""),
        Optional.ofNullable(row.get("rule")).filter(text -> !text.isEmpty()),
        Long.parseLong(row.getOrDefault("times", "")),
        Long.parseLong(row.getOrDefault("first", "")),
        Long.parseLong(row.getOrDefault("last", "")));
  }

  /** Begins the object of this denial; the caller ends it. */
  JsonWriter begin(JsonWriter json, Optional<String> command) {
    return json.begin()
        .put("principal", principal)
        .put("host", host)
        .put("operation", operation.name())
        .put("type", type.name())
        .put("name", name)
        .put("rule", rule.orElse(""))
        .put("command", command.orElse(""))
        .put("times", times)
        .put("first", firstMs)
        .put("last", lastMs);
  }

  /** Returns the command that allows exactly this operation. */
  Optional<String> exactCommand() {
    return AclCommands.allowing(principal, operation, type, name);
  }

  /** Returns an ACL in Kafka's words. */
  static String text(Acl rule) {
    return "%s %s %s %s%s, %s, host %s"
        .formatted(
            rule.permission(),
            rule.operation(),
            rule.resource().type(),
            rule.resource().name(),
            rule.resource().patternType() == PatternType.PREFIXED ? "*" : "",
            rule.principal(),
            rule.host());
  }
}
