package io.dure.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.file.UserFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSelectionTest {
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void createProfiles(@TempDir Path home) throws IOException {
    environment.put("HOME", home.toString());
    UserFiles.write(profiles().file("production"), Map.of("bootstrap.servers", "p:9092"));
    UserFiles.write(profiles().file("staging"), Map.of("bootstrap.servers", "s:9092"));
    profiles().setDefault("production");
  }

  private Profiles profiles() {
    return new Profiles(environment);
  }

  private ClusterSelection select(Optional<String> bootstrap, Optional<String> profile) {
    return ClusterSelection.of(bootstrap, Optional.empty(), profile, environment);
  }

  private ClusterSelection withoutOptions() {
    return select(Optional.empty(), Optional.empty());
  }

  @Test
  void optionPrecedesVariableWhichPrecedesDefault() {
    assertThat(withoutOptions().profile()).contains("production");
    environment.put("DURE_PROFILE", "staging");
    assertThat(withoutOptions().profile()).contains("staging");
    assertThat(select(Optional.empty(), Optional.of("production")).profile())
        .contains("production");
  }

  @Test
  void credentialsOfAnImplicitProfileAreNotUsedForAnotherAddress() {
    assertThat(select(Optional.of("other"), Optional.empty()).file()).isEmpty();
    environment.put("DURE_BOOTSTRAP", "other");
    assertThat(withoutOptions().file()).isEmpty();
    assertThat(withoutOptions().address()).contains("other");
    assertThat(select(Optional.empty(), Optional.of("staging")).address()).isEmpty();
  }

  @Test
  void conflictingVariablesAreRejectedUnlessAnOptionDecides() {
    environment.putAll(Map.of("DURE_BOOTSTRAP", "other", "DURE_PROFILE", "staging"));
    assertThatThrownBy(this::withoutOptions).hasMessageContaining("unset one of them");
    assertThat(select(Optional.of("b"), Optional.empty()).file()).isEmpty();
  }

  @Test
  void unknownProfileIsRejectedInsteadOfFallingBack() {
    environment.put("DURE_PROFILE", "stagign");
    assertThatThrownBy(this::withoutOptions).hasMessageContaining("Did you mean staging?");
    environment.put("DURE_PROFILE", "../default");
    assertThatThrownBy(this::withoutOptions).hasMessageContaining("invalid profile name");
  }

  @Test
  void deletingTheDefaultProfileSelectsNothing() throws IOException {
    profiles().delete("production");
    assertThat(withoutOptions().isEmpty()).isTrue();
    assertThat(profiles().names()).containsExactly("staging");
  }

  @Test
  void profileIsReadableOnlyByItsOwner() throws IOException {
    assertThat(Files.getPosixFilePermissions(profiles().file("staging")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void addressWithoutPortGetsTheDefaultPort() {
    assertThat(ClusterSelection.withPorts("localhost, a:1,[::1],[::1]:2"))
        .isEqualTo("localhost:9092,a:1,[::1]:9092,[::1]:2");
  }

  @Test
  void protocolPrefixIsIgnoredAsByKafkaClients() {
    assertThat(ClusterSelection.withPorts("SASL_SSL://a:9093, PLAINTEXT://b"))
        .isEqualTo("a:9093,b:9092");
  }

  @Test
  void everyAddressOfKafkasClientsIsAccepted() {
    assertThat(ClusterSelection.withPorts(":1,PLAINTEXT://:2,,my-net.1://a:3,::1:4,[]:5,"))
        .isEqualTo("localhost:1,localhost:2,a:3,::1:4,localhost:5");
  }
}
