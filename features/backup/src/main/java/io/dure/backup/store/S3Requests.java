package io.dure.backup.store;

import static io.dure.backup.store.BackupException.permanent;
import static io.dure.backup.store.BackupException.retriable;

import io.dure.base.DiskException;
import io.dure.config.BackupKeys;
import io.dure.text.PrintableText;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Sends a broker's S3 requests with a deadline, and explains their failures. Thread-safe. */
final class S3Requests {
  interface Request<T> {
    T sendWith(S3Client client) throws IOException;
  }

  private final AwsCredentialsProvider chain = DefaultCredentialsProvider.builder().build();
  private final int timeoutMs;
  private final S3Client client;

  S3Requests(BackupSettings settings) {
    timeoutMs = settings.requestTimeoutMs();
    Optional<String> endpoint = settings.text(BackupKeys.S3_ENDPOINT);
    String usual = SdkSystemSetting.AWS_REGION.getStringValue().orElse("us-east-1");
    var region = settings.text(BackupKeys.S3_REGION).or(() -> endpoint.map(_ -> usual));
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
      throw permanent("Cannot create the S3 client. Set backup.s3.region, and check the endpoint.");
    }
  }

  private AwsCredentials credentials() {
    try {
      return chain.resolveCredentials();
    } catch (SdkException e) {
      throw permanent(
          "The broker has no credentials for S3. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
              + " in its environment, or give it an AWS profile or an IAM role.");
    }
  }

  /**
   * Sends a request, with the SDK's retries. It runs on a virtual thread, because only an interrupt
   * of such a thread ends every socket operation, including a TLS write.
   */
  <T> T send(String verb, String url, Request<T> request) {
    String start = "Cannot " + verb + " " + url + ": ";
    var task = new FutureTask<T>(() -> request.sendWith(client));
    Thread.startVirtualThread(task);
    try {
      return task.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | InterruptedException e) {
      task.cancel(true);
      String remedy = "Check the store and the network, or raise backup.request.timeout.ms.";
      throw retriable(
          start + "the request did not complete within " + timeoutMs + " ms. " + remedy);
    } catch (ExecutionException e) {
      throw explain(start, url, e);
    }
  }

  /** Reads a body. It is shorter only if the store has announced that; a cut one is retried. */
  static ResponseTransformer<GetObjectResponse, ByteBuffer> upTo(int length) {
    return (response, body) -> {
      long announced = Objects.requireNonNullElse(response.contentLength(), Long.MAX_VALUE);
      byte[] bytes = new byte[(int) Math.min(length, announced)];
      try {
        new DataInputStream(body).readFully(bytes);
      } catch (IOException e) {
        throw RetryableException.create("the response is incomplete");
      }
      return ByteBuffer.wrap(bytes);
    };
  }

  private static RuntimeException explain(String start, String url, Throwable failure) {
    if (failure instanceof BackupException || failure instanceof DiskException) {
      return (RuntimeException) failure;
    } else if (failure instanceof S3Exception e) {
      return rejection(
          start, url, e.statusCode() + " " + Objects.toString(e.awsErrorDetails().errorCode(), ""));
    } else if (failure.getCause() != null) {
      return explain(start, url, failure.getCause());
    }
    String cause = PrintableText.escape(failure.toString().replaceFirst("^(\\w+\\.)+", ""));
    return retriable(start + cause + ". Check backup.s3.endpoint.url, the store and the network.");
  }

  /** Uses only a response's status and code, because its text may repeat the credentials. */
  private static BackupException rejection(String start, String url, String code) {
    String text = start + "the store responded with " + PrintableText.escape(code.strip()) + ". ";
    if (code.equals("404 NoSuchKey")) {
      return BackupException.missing(url);
    } else if (code.startsWith("416")) {
      return BackupException.damaged(url, "it is too short");
    } else if (code.matches("(5..|408|409|429) .*|.* (RequestTimeout|BadDigest|IncompleteBody)")) {
      return retriable(text + "If this persists, check the store.");
    } else if (code.matches("3.*|.* AuthorizationHeaderMalformed")) {
      return permanent(text + "Set backup.s3.region to the bucket's region.");
    } else if (code.matches(".* (InvalidAccessKeyId|SignatureDoesNotMatch|\\w+Token)")) {
      return permanent(text + "Correct or renew the broker's credentials.");
    } else if (code.matches("40[13].*")) {
      String rights = "s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject.";
      return permanent(text + "Check the broker's clock and credentials, which need " + rights);
    }
    return permanent(text + "Check that the bucket exists, and the backup.s3 settings.");
  }
}
