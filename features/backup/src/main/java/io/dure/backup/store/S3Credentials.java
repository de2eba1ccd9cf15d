package io.dure.backup.store;

import static io.dure.backup.store.BackupException.permanent;
import static io.dure.backup.store.BackupException.retriable;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE;

import io.dure.text.PrintableText;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The SDK's default chain of credential providers, with errors that name their cause. The chain
 * keeps only the messages of its providers, which lack the error codes and may contain secrets. If
 * it fails, the provider that the operator has configured is therefore called alone. Thread-safe.
 */
final class S3Credentials implements AwsCredentialsProvider {
  /** The properties with which a profile provides credentials. */
  private static final Set<String> PROFILE_SOURCES =
      Set.of("aws_access_key_id", "role_arn", "credential_process", "sso_account_id");

  private final AwsCredentialsProvider chain = DefaultCredentialsProvider.builder().build();

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return chain.resolveCredentials();
    } catch (SdkException e) {
      return fromConfiguredProvider();
    }
  }

  private static AwsCredentials fromConfiguredProvider() {
    if (AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
      return from(
          WebIdentityTokenFileCredentialsProvider.create(),
          "Check AWS_WEB_IDENTITY_TOKEN_FILE, AWS_ROLE_ARN, the role's trust policy, and that the"
              + " broker can reach STS.");
    } else if (hasProfile()) {
      return from(
          ProfileCredentialsProvider.create(),
          "Check AWS_PROFILE, that profile in the AWS configuration files, and the trust policy of"
              + " any role that it names.");
    } else if (Stream.of(AWS_CONTAINER_CREDENTIALS_FULL_URI, AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
        .anyMatch(it -> it.getStringValue().isPresent())) {
      return from(
          ContainerCredentialsProvider.builder().build(),
          "Check the role of the task or pod, and the agent that provides its credentials.");
    }
    throw permanent(
        "The broker has no credentials for S3. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            + " in its environment, or give it an AWS profile or an IAM role. With an instance"
            + " role, check that the broker can reach the instance metadata service.");
  }

  private static boolean hasProfile() {
    String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    return !name.equals("default")
        || ProfileFile.defaultProfileFile()
            .profile(name)
            .filter(it -> it.properties().keySet().stream().anyMatch(PROFILE_SOURCES::contains))
            .isPresent();
  }

  private static <P extends AwsCredentialsProvider & SdkAutoCloseable> AwsCredentials from(
      P provider, String remedy) {
    try (provider) {
      return provider.resolveCredentials();
    } catch (RuntimeException e) {
      throw explain(provider.getClass().getSimpleName(), S3Failures.causes(e), remedy);
    }
  }

  private static BackupException explain(String provider, List<Throwable> causes, String remedy) {
    String reason = "has failed";
    boolean mayPass = false;
    Optional<SdkServiceException> response = S3Failures.find(causes, SdkServiceException.class);
    if (response.isPresent()) {
      reason = "received " + response.get().statusCode();
      if (response.get() instanceof AwsServiceException sts) {
        reason += " " + PrintableText.escape(String.valueOf(sts.awsErrorDetails().errorCode()));
      }
      mayPass = response.get().statusCode() >= 500 || response.get().isThrottlingException();
    } else if (causes.getLast() instanceof IOException io && isOfTheJdk(io)) {
      reason += " with " + S3Failures.describe(io);
      mayPass = !(io instanceof FileSystemException || io instanceof FileNotFoundException);
    }
    String text =
        "Cannot get credentials for S3: the AWS SDK's %s %s. %s"
            .formatted(provider, reason, remedy);
    return mayPass ? retriable(text) : permanent(text);
  }

  /** The SDK's JSON parser also throws {@link IOException}, and quotes its input. */
  private static boolean isOfTheJdk(IOException e) {
    return e.getClass().getName().startsWith("java");
  }
}
