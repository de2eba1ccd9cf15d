package io.dure.backup.store;

import io.dure.base.DiskException;
import io.dure.config.BackupKeys;
import io.dure.text.PrintableText;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Sends a broker's S3 requests with a deadline, and explains their failures. Thread-safe. */
final class S3Requests {
  private final AwsCredentialsProvider chain = DefaultCredentialsProvider.builder().build();
  private final int timeoutMs;
  private final S3Client client;

  S3Requests(BackupSettings settings) {
    timeoutMs = settings.requestTimeoutMs();
    Optional<String> endpoint = settings.text(BackupKeys.S3_ENDPOINT);
    Optional<String> region =
        settings
            .text(BackupKeys.S3_REGION)
            .or(() ->
                endpoint.map(
                    _ -> SdkSystemSetting.AWS_REGION.getStringValue().orElse("us-east-1")));
    String style = settings.values().get(BackupKeys.S3_PATH_STYLE);
    var http = UrlConnectionHttpClient.builder().socketTimeout(Duration.ofMillis(timeoutMs / 2));
    try {
      client =
          S3Client.builder()
              .httpClientBuilder(http)
              .credentialsProvider(this::credentials)
              .region(region.map(Region::of).orElse(null))
              .endpointOverride(endpoint.map(URI::create).orElse(null))
              .forcePathStyle(style.equals("auto") ? endpoint.isPresent() : style.equals("true"))
              // Other stores than Amazon's reject the newer checksums and encodings.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .serviceConfiguration(it -> it.chunkedEncodingEnabled(false))
              .build();
    } catch (RuntimeException e) {
      throw BackupException.permanent(
          region.isEmpty()
              ? "The region of the S3 bucket is unknown. Set backup.s3.region."
              : "Cannot create the S3 client. Check backup.s3.endpoint.url and the AWS profile.");
    }
  }

  private AwsCredentials credentials() {
    try {
      return chain.resolveCredentials();
    } catch (SdkException e) {
      throw BackupException.permanent(
          "The broker has no credentials for S3. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
              + " in its environment, or give it an AWS profile or an IAM role.");
    }
  }

  /**
   * Sends a request, with the SDK's retries. It runs on a virtual thread, because only an interrupt
   * of such a thread ends every socket operation, including a TLS write.
   */
  <T> T send(String verb, String url, Function<S3Client, T> request) {
    String start = "Cannot " + verb + " " + url + ": ";
    var task = new FutureTask<T>(() -> request.apply(client));
    Thread.startVirtualThread(task);
    try {
      return task.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | InterruptedException e) {
      task.cancel(true);
      throw BackupException.retriable(
          start
              + "the request did not complete within "
              + timeoutMs
              + " ms. Check the store and the network, or raise backup.request.timeout.ms.");
    } catch (ExecutionException e) {
      throw explain(start, url, e);
    }
  }

  private static RuntimeException explain(String start, String url, Throwable failure) {
    return switch (failure) {
      case BackupException e -> e;
      case DiskException e -> e;
      case S3Exception e -> rejection(start, url, e);
      case Throwable e when e.getCause() != null -> explain(start, url, e.getCause());
      default ->
          BackupException.retriable(
              start
                  + PrintableText.escape(failure.toString().replaceFirst("^(\\w+\\.)+", ""))
                  + ". Check backup.s3.endpoint.url, the store and the network.");
    };
  }

  /** Omits the text of the response, which may repeat the request's credentials. */
  private static BackupException rejection(String start, String url, S3Exception e) {
    int status = e.statusCode();
    String code = Objects.toString(e.awsErrorDetails().errorCode(), "");
    String text =
        start
            + ("the store responded with " + status + " " + PrintableText.escape(code)).strip()
            + ". ";
    if (code.equals("NoSuchKey")) {
      return BackupException.missing(url);
    } else if (status == 416) {
      return BackupException.damaged(url, "it is too short");
    } else if (status >= 500
        || status == 408
        || status == 429
        || code.matches("RequestTimeout|BadDigest|IncompleteBody|OperationAborted|ExpiredToken")) {
      return BackupException.retriable(
          text + "If this persists, check the store and the broker's credentials.");
    }
    String remedy;
    if (status / 100 == 3 || code.equals("AuthorizationHeaderMalformed")) {
      remedy = "Set backup.s3.region to the bucket's region.";
    } else if (code.matches("InvalidAccessKeyId|SignatureDoesNotMatch|InvalidToken")) {
      remedy = "Correct the broker's access key and secret key.";
    } else if (status == 401 || status == 403) {
      remedy =
          "Check the broker's clock and credentials, which need s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject.";
    } else {
      remedy =
          status == 404
              ? "Create the bucket, or correct the URL."
              : "Check the backup.s3 settings.";
    }
    return BackupException.permanent(text + remedy);
  }
}
