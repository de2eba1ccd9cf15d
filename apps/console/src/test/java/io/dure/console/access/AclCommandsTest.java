package io.dure.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.Grant;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AclCommandsTest {
  private static Optional<String> group(String principal, String name) {
    return AclCommands.allowing(principal, AclOperation.READ, ResourceType.GROUP, name);
  }

  @Test
  void permissionIsGrantedByOneCommand() {
    assertThat(group("User:app", "billing")).contains("./dure acl add app read group billing");
    assertThat(
            AclCommands.allowing(
                "User:app",
                AclOperation.DESCRIBE_CONFIGS,
                ResourceType.CLUSTER,
                ResourceType.CLUSTER_NAME))
        .contains("./dure acl add app describe-configs cluster");
    assertThat(group("User:CN=app,O=Example Ltd", "billing"))
        .contains("./dure acl add 'User:CN=app,O=Example Ltd' read group billing");
  }

  /** Clients choose these names, and an administrator pastes the command into a shell. */
  @Test
  void nameCannotInjectCommandOrWidenPermission() {
    assertThat(group("User:app", "a'; reboot #"))
        .contains("./dure acl add app read group 'a'\\''; reboot #'");
    assertThat(group("User:app", "$(reboot)"))
        .contains("./dure acl add app read group '$(reboot)'");
    assertThat(group("User:--deny", "g")).contains("./dure acl add 'User:--deny' read group g");
    assertThat(group("User:Group:x", "g")).contains("./dure acl add 'User:Group:x' read group g");
    for (String name :
        new String[] {
          "*", "bill*", "--admin", "a\nreboot\n", "\u001b[201~", "\u202egnillib", "", "abc…"
        }) {
      assertThat(group("User:app", name)).as(name).isEmpty();
    }
    assertThat(group("User:*", "g")).isEmpty();
  }

  @Test
  void atSignIsAnOrdinaryCharacterOfAName() {
    assertThat(group("User:app", "@admin.env"))
        .contains("./dure acl add app read group '@admin.env'");
    assertThat(group("User:@file", "g")).contains("./dure acl add 'User:@file' read group g");
  }

  @Test
  void ruleWithAnInvalidPrincipalOrHostHasNoCommand() {
    for (Acl rule :
        List.of(
            deny("g", "@file:x", Acl.ANY_HOST),
            deny("g", "User:app", "@file"),
            deny("g", "User:app", "--all"))) {
      assertThat(AclCommands.removing(rule)).as(rule.toString()).isEmpty();
    }
  }

  private static Acl deny(String group, String principal, String host) {
    return new Acl(
        ResourcePattern.literal(ResourceType.GROUP, group),
        principal,
        host,
        AclOperation.READ,
        PermissionType.DENY);
  }

  @Test
  void shellPreservesEveryQuotedName() throws Exception {
    for (String name :
        List.of("a\\'; echo #", "\\", "a  b", "~", "`id`", "$HOME", "!!", "{a,b}", "?")) {
      String command = AclCommands.granting("User:app", Grant.Use.GROUP, name).orElseThrow();
      String printing = command.replace("./dure acl add app --group", "printf '<%s>'");
      Process shell = new ProcessBuilder("sh", "-c", printing).start();

      assertThat(shell.getInputStream()).hasContent("<" + name + ">");
    }
    assertThat(group("User:app", "a\\b")).contains("./dure acl add app read group 'a'\\\\'b'");
    assertThat(group("User:app", "a\u00a0b")).isEmpty();
  }

  @Test
  void removeCommandMatchesDenyAclExactly() {
    assertThat(
            AclCommands.removing(
                new Acl(
                    ResourcePattern.prefixed(ResourceType.TOPIC, "pay-"),
                    Acl.EVERYONE,
                    "10.0.0.7",
                    AclOperation.ALL,
                    PermissionType.DENY)))
        .contains("./dure acl remove 'User:*' all topic 'pay-*' --deny --from 10.0.0.7");
  }
}
