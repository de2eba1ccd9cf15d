package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.DureCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequiredAccessTest {
  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path directory;

  /** Returns the error that a command prints when the broker denies the user's request. */
  private String denied(String user, String... args) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("client.properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="p";
            """
                .formatted(user));
    var words = new ArrayList<>(List.of(args));
    words.addAll(List.of("--command-config", file.toString()));
    var command =
        DureCommand.line(args)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .parseArgs(words.toArray(String[]::new))
            .asCommandLineList()
            .getLast();
    return FailureText.of(
        new TopicAuthorizationException("denied"), () -> RequiredAccess.of(command));
  }

  @Test
  void hintIncludesUserAndAllRequiredPermissions() throws IOException {
    assertThat(denied("billing", "produce", "orders"))
        .contains("./dure acl add billing --write orders\n");
    assertThat(denied("billing", "consume", "orders"))
        .contains("./dure acl add billing --read orders\n");
    assertThat(denied("billing", "group", "reset", "g", "--topic", "orders", "--to", "latest"))
        .contains("./dure acl add billing --read orders --group g\n");
    assertThat(denied("billing", "config", "set", "topic", "orders", "a=b"))
        .contains("./dure acl add billing alter-configs topic orders\n");
    assertThat(denied("billing", "status")).contains("./dure acl list --user billing");
  }

  @Test
  void namesAreQuotedForAShell() throws IOException {
    assertThat(denied("ann lee", "consume", "orders", "-g", "$(id); x"))
        .contains("./dure acl add 'ann lee' --read orders --group '$(id); x'\n");
  }

  @Test
  void namesThatWouldGrantMoreAreReplacedByAPlaceholder() throws IOException {
    assertThat(denied("*", "consume", "orders", "-g", "a*"))
        .contains("./dure acl add USER --read orders --group NAME\n");
    assertThat(denied("billing", "consume", "orders", "--group=--admin")).doesNotContain("--admin");
  }

  @Test
  void commandWithNestedOptionsNamesItsUser() throws IOException {
    assertThat(denied("ops", "mirror", "delete", "old")).contains("acl list --user ops");
  }
}
