package io.dure.console.access;

import static io.dure.base.ProgramName.DURE;

import io.dure.console.login.Visitor;
import io.dure.rpc.Denial;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.ResourceType;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands that give a right, for people to copy. Names come from clients, who may have chosen
 * them for what a shell makes of them: a command is only made if it means exactly this right.
 */
public final class AclCommands {
  /** A shell and the command line take such a word as it is. */
  private static final String PLAIN = "\\w[\\w.,@%+=/-]*";

  /** The command line takes a word of this form for a principal, and any other for a user. */
  private static final String PRINCIPAL = "[A-Z][A-Za-z]*:.+";

  /** The options of {@code acl add} that give what a producer or a consumer needs. */
  enum Grant {
    READ(AclOperation.READ, ResourceType.TOPIC),
    WRITE(AclOperation.WRITE, ResourceType.TOPIC),
    GROUP(AclOperation.READ, ResourceType.GROUP),
    TRANSACTIONAL_ID(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID);

    private final AclOperation operation;
    private final ResourceType type;

    Grant(AclOperation operation, ResourceType type) {
      this.operation = operation;
      this.type = type;
    }
  }

  private AclCommands() {}

  /** Returns an ACL in Kafka's words. */
  public static String text(Acl rule) {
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

  /** The command that allows exactly the denied operation. */
  public static Optional<String> allowing(Denial denial) {
    return allowing(denial.principal(), denial.operation(), denial.type(), denial.name());
  }

  /** The command that allows an operation; empty if the name cannot be typed. */
  static Optional<String> allowing(
      String principal, AclOperation operation, ResourceType type, String name) {
    if (isArgumentFile(name)) {
      return Stream.of(Grant.values())
          .filter(grant -> grant.operation == operation && grant.type == type)
          .findFirst()
          .flatMap(grant -> granting(principal, grant, name));
    }
    return isTypablePrincipal(principal) && isTypable(name)
        ? Optional.of(DURE + " acl add " + right(principal, operation, type, name))
        : Optional.empty();
  }

  /** The command with an option such as {@code --write}; empty if the name cannot be typed. */
  static Optional<String> granting(String principal, Grant grant, String name) {
    String separator = isArgumentFile(name) ? "=" : " ";
    return isTypablePrincipal(principal) && isTypable(name)
        ? Optional.of(
            "%s acl add %s --%s%s%s"
                .formatted(DURE, user(principal), word(grant), separator, typed(name)))
        : Optional.empty();
  }

  /** The command line of earlier releases replaces such an argument by the contents of a file. */
  private static boolean isArgumentFile(String name) {
    return name.startsWith("@");
  }

  private static boolean isTypablePrincipal(String principal) {
    return isTypable(principal) && principal.matches(PRINCIPAL);
  }

  /** The command that removes a rule which denies something. */
  public static Optional<String> removing(Acl rule) {
    String pattern = rule.resource().name();
    boolean isPrefix = rule.resource().patternType() == PatternType.PREFIXED;
    boolean isAll = !isPrefix && pattern.equals("*");
    String name = isPrefix ? pattern + "*" : pattern;
    boolean isEveryone = rule.principal().equals(Acl.EVERYONE);
    boolean isAnyHost = rule.host().equals(Acl.ANY_HOST);
    if (!(isEveryone || isTypablePrincipal(rule.principal()))
        || !(isAll || (isTypable(pattern) && !isArgumentFile(pattern)))
        || !(isAnyHost || rule.host().matches("[\\p{XDigit}.:/]+"))) {
      return Optional.empty();
    }
    String from = isAnyHost ? "" : " --from " + typed(rule.host());
    return Optional.of(
        (DURE + " acl remove %s --deny%s")
            .formatted(
                right(rule.principal(), rule.operation(), rule.resource().type(), name), from));
  }

  private static String right(
      String principal, AclOperation operation, ResourceType type, String name) {
    String right = "%s %s %s".formatted(user(principal), word(operation), word(type));
    return type == ResourceType.CLUSTER ? right : right + " " + typed(name);
  }

  /**
   * Whether a name can stand in a command. Control characters could end what is pasted into a
   * terminal, others turn the direction of text; a star at the end stands for all names that begin
   * so, a dash in front for an option. Of names that are too long only the beginning is known.
   */
  private static boolean isTypable(String name) {
    return !name.isEmpty()
        && name.codePoints().noneMatch(AclCommands::isInvisible)
        && !name.endsWith("*")
        && !name.startsWith("-")
        && !name.endsWith("…");
  }

  private static boolean isInvisible(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED ->
          true;
      case Character.SPACE_SEPARATOR -> letter != ' '; // browsers copy some as a plain space
      default -> letter == 0xFFFD; // stands for bytes that are not UTF-8
    };
  }

  /** The name without its type where nobody could take it for something else. */
  private static String user(String principal) {
    String name = new Visitor(principal, "", false).name();
    return name.matches(PLAIN) ? name : typed(principal);
  }

  /** Quotes and backslashes go outside the quotes, where fish reads them as POSIX shells do. */
  private static String typed(String name) {
    return name.matches(PLAIN) ? name : "'" + name.replaceAll("['\\\\]", "'\\\\$0'") + "'";
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
