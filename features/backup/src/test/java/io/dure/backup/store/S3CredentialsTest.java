package io.dure.backup.store;

import static io.dure.backup.store.BucketContract.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.s3.S3Model;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a broker without static keys. The model also stands for STS and a container's agent. */
@Tag("slow")
class S3CredentialsTest {
  private static final String SECRET = "very-secret";

  @RegisterExtension final ModelStore store = new ModelStore();
  @TempDir Path directory;

  private S3Model model;

  @BeforeEach
  void start() throws IOException {
    model = S3Model.start(directory);
    assumeTrue(
        System.getenv().keySet().stream()
            .noneMatch(it -> it.matches("AWS_(ACCESS|CONTAINER|PROFILE|WEB).*")),
        "the environment has credentials");
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
    System.setProperty("aws.endpointUrlSts", model.endpoint());
    // Keeps a request on this machine even if the SDK ignores that endpoint.
    System.setProperty("https.proxyHost", "127.0.0.1");
    System.setProperty("https.proxyPort", "" + URI.create(model.endpoint()).getPort());
  }

  @AfterEach
  void stop() throws IOException {
    model.close();
  }

  private Path useWebIdentity() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), SECRET);
    System.setProperty("aws.webIdentityTokenFile", token.toString());
    System.setProperty("aws.roleArn", "arn:aws:iam::111122223333:role/dure");
    return token;
  }

  private void useProfile(String lines) throws IOException {
    Path file = Files.writeString(directory.resolve("credentials"), "[default]\n" + lines);
    System.setProperty("aws.sharedCredentialsFile", file.toString());
  }

  private BackupException failure() {
    BackupException failure = failureOf(() -> ModelStore.open(model).listAll(""));
    assertThat(failure).hasNoCause().hasMessageNotContaining(SECRET).matches(it -> !it.isDamage());
    return failure;
  }

  @Test
  void roleOfAWebIdentityIsAssumedOnce() throws IOException {
    useWebIdentity();
    Bucket bucket = ModelStore.open(model);

    bucket.listAll("");
    bucket.listAll("");

    assertThat(model.requests()).containsEntry("POST", 1L).containsEntry("LIST", 2L);
  }

  @ParameterizedTest
  @CsvSource({
    "403, AccessDenied, true",
    "400, InvalidIdentityToken, true",
    "503, ServiceUnavailable, false"
  })
  void rejectedRoleNamesTheProviderAndTheCode(int status, String code, boolean isPermanent)
      throws IOException {
    useWebIdentity();
    model.reject("POST", status, code, SECRET);

    assertThat(failure())
        .hasMessageContainingAll("WebIdentityTokenFile", status + " " + code, "AWS_ROLE_ARN")
        .matches(it -> it.isPermanent() == isPermanent);
  }

  @Test
  void missingTokenFileIsNamed() throws IOException {
    Path token = useWebIdentity();
    Files.delete(token);

    assertThat(failure())
        .hasMessageContainingAll("WebIdentityTokenFile", token.toString())
        .matches(BackupException::isPermanent);
  }

  @Test
  void rejectedRoleOfAProfileNamesTheProviderAndTheCode() throws IOException {
    useProfile(
        """
        role_arn = arn:aws:iam::111122223333:role/dure
        source_profile = user
        [user]
        aws_access_key_id = key
        aws_secret_access_key = %s
        """
            .formatted(SECRET));
    model.reject("POST", 403, "AccessDenied", SECRET);

    assertThat(failure()).hasMessageContainingAll("Profile", "403 AccessDenied");
  }

  @Test
  void failedCredentialProcessIsNamedWithoutItsOutput() throws IOException {
    useProfile("credential_process = echo " + SECRET + "\n");

    assertThat(failure()).hasMessageContaining("ProfileCredentialsProvider");
  }

  @Test
  void malformedProfileIsNamedWithoutItsContent() throws IOException {
    useProfile(SECRET + "\n");

    assertThat(failure()).hasMessageContaining("profile").matches(BackupException::isPermanent);
  }

  @Test
  void rejectionByAContainersAgentNamesTheProvider() {
    System.setProperty("aws.containerCredentialsFullUri", model.endpoint() + "/credentials");
    model.reject("GET", 403, "AccessDenied", SECRET);

    assertThat(failure()).hasMessageContainingAll("ContainerCredentialsProvider", "403");
  }

  @Test
  void brokerWithoutAnyProviderHasNoCredentials() {
    assertThat(failure())
        .hasMessageContainingAll("no credentials", "AWS_ACCESS_KEY_ID")
        .matches(BackupException::isPermanent);
  }
}
