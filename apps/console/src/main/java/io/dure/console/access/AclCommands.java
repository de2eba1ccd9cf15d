package io.dure.console.access;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.Grant;
import io.dure.admin.Grant.Use;
import io.dure.http.login.ConsoleUser;
import io.dure.rpc.Denial;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds ACL commands for users to copy. Names are supplied by clients and may be crafted for shell
 * injection, so a command is built only if it grants exactly the intended permission.
 */
public final class AclCommands {
  /** Matches words that the shell and the CLI accept without quoting. */
  private static final String PLAIN = "\\w[\\w.,@%+=/-]*";

  private AclCommands() {}

  /** Returns the ACL that allows an operation on one resource from any host. */
  static Acl allowingAcl(String principal, AclOperation operation, ResourceType type, String name) {
    return new Acl(
        ResourcePattern.literal(type, name),
        principal,
        Acl.ANY_HOST,
        operation,
        PermissionType.ALLOW);
  }

  /** Formats an ACL in Kafka's terms. */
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

  /** Returns the command that allows exactly the denied operation. */
  public static Optional<String> allowing(Denial denial) {
    return allowing(denial.principal(), denial.operation(), denial.type(), denial.name());
  }

  /** Returns the command that allows an operation, or empty if the name cannot be typed safely. */
  static Optional<String> allowing(
      String principal, AclOperation operation, ResourceType type, String name) {
    return isTypablePrincipal(principal) && isTypable(name)
        ? Optional.of(DURE + " acl add " + aclArguments(principal, operation, type, name))
        : Optional.empty();
  }

  /**
   * Returns the command that uses an option such as {@code --write}, or empty if the name cannot be
   * typed safely.
   */
  static Optional<String> granting(String principal, Use grant, String name) {
    return isTypablePrincipal(principal) && isTypable(name)
        ? Optional.of(
            "%s acl add %s --%s %s".formatted(DURE, user(principal), word(grant), quoted(name)))
        : Optional.empty();
  }

  private static boolean isTypablePrincipal(String principal) {
    return isTypable(principal) && Grant.isPrincipal(principal);
  }

  /** Returns the command that removes a DENY rule. */
  public static Optional<String> removing(Acl rule) {
    String pattern = rule.resource().name();
    boolean isPrefix = rule.resource().patternType() == PatternType.PREFIXED;
    boolean isAll = !isPrefix && pattern.equals("*");
    String name = isPrefix ? pattern + "*" : pattern;
    boolean isEveryone = rule.principal().equals(Acl.EVERYONE);
    boolean isAnyHost = rule.host().equals(Acl.ANY_HOST);
    if (!(isEveryone || isTypablePrincipal(rule.principal()))
        || !(isAll || isTypable(pattern))
        || !(isAnyHost || rule.host().matches("[\\p{XDigit}.:/]+"))) {
      return Optional.empty();
    }
    String from = isAnyHost ? "" : " --from " + quoted(rule.host());
    return Optional.of(
        (DURE + " acl remove %s --deny%s")
            .formatted(
                aclArguments(rule.principal(), rule.operation(), rule.resource().type(), name),
                from));
  }

  private static String aclArguments(
      String principal, AclOperation operation, ResourceType type, String name) {
    String aclArguments = "%s %s %s".formatted(user(principal), word(operation), word(type));
    return type == ResourceType.CLUSTER ? aclArguments : aclArguments + " " + quoted(name);
  }

  /**
   * Returns whether a name is safe to use in a command. Control characters could terminate a paste
   * in a terminal, and other invisible characters change the text direction. A trailing asterisk
   * denotes a prefix, and a leading dash denotes an option. Names that are too long have been
   * truncated.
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
      case Character.SPACE_SEPARATOR ->
          letter != ' '; // browsers copy some of these as a plain space
      default -> letter == 0xFFFD; // replaces bytes that are not valid UTF-8
    };
  }

  /** Returns the principal name without its type, if that is unambiguous. */
  private static String user(String principal) {
    String name = new ConsoleUser(principal, "", false).name();
    return name.matches(PLAIN) ? name : quoted(principal);
  }

  /**
   * Quotes a name for the shell. Quotes and backslashes are escaped outside the quotes, where fish
   * parses them as POSIX shells do.
   */
  private static String quoted(String name) {
    return name.matches(PLAIN) ? name : "'" + name.replaceAll("['\\\\]", "'\\\\$0'") + "'";
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
