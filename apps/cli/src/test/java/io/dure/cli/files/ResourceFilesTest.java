package io.dure.cli.files;

import static io.dure.text.Json.object;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResourceFilesTest {
  private static final String CLEAN =
      """
      topics:
        007: {partitions: 3, retention.ms: 30d}
        on: {partitions: 3, retention.ms: 30d}
      """;
  private static final String TOPICS =
      "{007=3 {retention.ms=2592000000}, on=3 {retention.ms=2592000000}}";

  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), text);
  }

  private ResourceFiles read(Optional<String> profile) throws IOException {
    return ResourceFiles.read(List.of(directory), profile);
  }

  private String topics(Optional<String> profile) throws IOException {
    var problems = new Problems();
    var shown = new TreeMap<String, String>();
    new TopicSection(read(profile), problems)
        .declared.forEach(
            (name, it) -> shown.put(name, it.partitions().orElse(0) + " " + it.settings()));
    problems.requireNone();
    return shown.toString();
  }

  static Stream<byte[]> variants() {
    return Stream.of(
        CLEAN.getBytes(UTF_8),
        ("\ufeff" + CLEAN.replace("\n", "\r\n")).getBytes(UTF_8),
        CLEAN.getBytes(UTF_16),
        ("# 주문\n---\n" + CLEAN.replace("}\n", "}  # note\n\n") + "---\n").getBytes(UTF_8),
        CLEAN.replace("  on:", "---\ntopics:\n  on:").strip().getBytes(UTF_8),
        CLEAN.replace("30d", "'2592000000'").replace("007", "\"007\"").getBytes(UTF_8),
        """
        x-base: &base {partitions: 1, retention.ms: 720h}
        topics:
          007: &three {partitions: 3, <<: *base}
          on: *three
        """
            .getBytes(UTF_8));
  }

  @ParameterizedTest
  @MethodSource("variants")
  void fileAsPeopleSaveItGivesTheCleanResult(byte[] content) throws IOException {
    Files.write(directory.resolve("a.yaml"), content);
    assertThat(topics(Optional.empty())).isEqualTo(TOPICS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          topics:|TAB a: {} => 2: YAML does not allow a tab
          topics:|  a: {}|  a: {} => 3: duplicate key a; see line 2
          topics:|  a: {}|---|topics:|  a: {} => 5: a is already declared at
          topics:|  a.b: {}|  a_b: {} => 3: a_b collides with a.b
          topic: {} => 1: unknown key topic (did you mean topics?)
          topics:|  a:|    retension.ms: 1d => 3: unknown key retension.ms (did you mean retention.ms?)
          topics:|  a: {partitions:3} => 2: unknown key partitions:...; write KEY: VALUE
          topics:|  a: {partitions: 1e3} => 2: expected a positive whole number, but got 1e3
          topics:|  a: {retention.ms: 1e3} => 2: invalid value for retention.ms: '1e3' is not a valid duration
          topics:|  a: {retention.ms: } => 2: the value is missing
          topics:|  a: {backup.enable: no} => 2: Invalid value no for configuration backup.enable
          topics:|  - a => 1: expected a mapping
          topics:|  a b: {} => 2: invalid topic name 'a b'
          topics: &t|  a: *t => 1: an anchor cannot contain its own alias
          topics: !include a.yaml => 1: the tag !include is not supported
          users:|  a: {read: [*]} => 2: invalid YAML
          users:|  a: {admin: no} => 2: expected true or false, but got no
          users:|  a: {role: writer} => 2: a role needs the key team
          users:|  a: {produce: fast} => 2: 'fast' is not a valid size
          queues:|  q: {lock: 5m} => 2: the key topics is missing
          acls:|  - {user: a, allow: reed, topic: t} => 2: expected one of
          acls:|  - {user: a, allow: read} => 2: an ACL needs allow or deny, and a resource
          quotas:|  - {produce: 1MB} => 2: a quota needs a user
          team:|  name: a|  require: [replicas] => 3: 'replicas' is not a rule
          prefixes: ['**'] => 1: a prefix needs one or more letters
          schemas:|  s: missing.avsc => 2: cannot read
          profiles:|  dev: {topicz: {}} => 2: unknown key topicz
          ` # nothing` => 1: the file declares nothing
          """)
  void errorHasItsFileAndLine(String text, String message) throws IOException {
    Path file = write("a.yaml", text.replace('|', '\n').replace("TAB ", "\t"));
    assertThatThrownBy(() -> new Declarations(read(Optional.empty())))
        .hasMessageStartingWith(file + ":" + message);
  }

  @Test
  void directoryIsSearchedWithoutHiddenFiles() throws IOException {
    write("README.md", "text");
    write(".github/ci.yml", "on: push");
    assertThatThrownBy(() -> read(Optional.empty()))
        .hasMessageEndingWith("contains no .yaml or .yml files");
    write("a/b/one.yml", CLEAN.replaceAll("  on.*\n", ""));
    Path two = write("two.YAML", CLEAN.replaceAll("  007.*\n", ""));
    assertThat(topics(Optional.empty())).isEqualTo(TOPICS);
    assertThat(ResourceFiles.read(List.of(directory, two), Optional.empty()).documents())
        .hasSize(2);
  }

  @Test
  void profileOverridesAndRemovesKeys() throws IOException {
    write("a.yaml", CLEAN + "profiles:\n  dev: {topics: {007: {partitions: 1}, on: null, new: }}");
    assertThat(topics(Optional.of("dev"))).isEqualTo("{007=1 {retention.ms=2592000000}, new=0 {}}");
    assertThat(topics(Optional.of("prod"))).isEqualTo(TOPICS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"a|true", "{name: a}|true", "{name: a, require: []}|false"})
  void nameAloneDoesNotDefineATeam(String team, boolean isAlone) throws IOException {
    Yaml document = YamlReader.read(write("a.yaml", "team: " + team)).getFirst();
    assertThat(TeamSection.isNameAlone(document.required("team"))).isEqualTo(isAlone);
  }

  @Test
  void prefixIsClaimedOnlyForSectionsWithAValue() throws IOException {
    write("a.yaml", "prefixes: [a.]\nignore: [a.app-*]\ntopics: {}\nqueues:\n");
    var ownership = new Ownership(read(Optional.empty()), new Problems());
    assertThat(
            Stream.of("a.x", "dlq.a.x", "a.app-1", "ab", "b.x")
                .filter(it -> ownership.of("topics", it).isPresent()))
        .containsExactly("a.x", "dlq.a.x");
    assertThat(ownership.prefixes("queues")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "007",
        "on",
        "null",
        "~",
        "",
        "1e3",
        "<<",
        "*",
        "a: b #c",
        " x",
        "a\n  b\n\n",
        "a\r\nb",
        "\u001b[1m",
        "결제",
        "${X}",
        "\ufeffa",
        "a\u2028b",
        "a\u0085b"
      })
  void writtenTextIsReadBackUnchanged(String text) throws IOException {
    String yaml =
        YamlWriter.write(
            List.of(object("users", object(text, object("text", text, "list", List.of(text))))));
    Yaml user = YamlReader.read(write("a.yaml", yaml)).getFirst().required("users").required(text);
    assertThat(user.required("text").text()).isEqualTo(text);
    assertThat(user.items("list").getFirst().text()).isEqualTo(text);
    assertThat(yaml).doesNotContain("\u001b");
  }
}
