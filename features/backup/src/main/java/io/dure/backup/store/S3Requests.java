package io.dure.backup.store;

import static io.dure.backup.store.BackupException.permanent;

import io.dure.config.BackupKeys;
import io.dure.pki.CaFile;
import io.dure.text.PrintableText;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Sends a broker's S3 requests, each with a deadline. Thread-safe. */
final class S3Requests {
  interface Request<T> {
    T sendWith(S3Client client) throws IOException;
  }

  private final int timeoutMs;
  private final S3Failures failures;
  private final S3Client client;

  S3Requests(BackupSettings settings) {
    timeoutMs = settings.requestTimeoutMs();
    Optional<String> endpoint = settings.text(BackupKeys.S3_ENDPOINT);
    failures = new S3Failures(endpoint.orElse(""));
    String usual = SdkSystemSetting.AWS_REGION.getStringValue().orElse("us-east-1");
    var region = settings.text(BackupKeys.S3_REGION).or(() -> endpoint.map(_ -> usual));
    String style = settings.values().get(BackupKeys.S3_PATH_STYLE);
    var http = UrlConnectionHttpClient.builder().socketTimeout(Duration.ofMillis(timeoutMs / 2));
    settings
        .text(BackupKeys.S3_TRUSTSTORE)
        .map(S3Requests::trust)
        .ifPresent(trust -> http.tlsTrustManagersProvider(() -> trust));
    try {
      client =
          S3Client.builder()
              .httpClientBuilder(http)
              .credentialsProvider(new S3Credentials())
              .region(region.map(Region::of).orElse(null))
              .crossRegionAccessEnabled(true)
              .endpointOverride(endpoint.map(URI::create).orElse(null))
              .forcePathStyle(style.equals("auto") ? endpoint.isPresent() : style.equals("true"))
              // Other stores than Amazon's reject the newer checksums and encodings.
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              // The JDK's client discards the response that rejects an Expect: 100-continue.
              .serviceConfiguration(
                  it -> it.chunkedEncodingEnabled(false).expectContinueEnabled(false))
              .build();
    } catch (RuntimeException e) {
      throw permanent(
          "Cannot create the S3 client. Set backup.s3.region, and check the endpoint and the"
              + " syntax of the AWS profile files.");
    }
  }

  private static TrustManager[] trust(String file) {
    try {
      return CaFile.trustManagers(file);
    } catch (GeneralSecurityException e) {
      throw permanent(
          PrintableText.escape(
              "Cannot use %s=%s: %s. Provide the certificate of the store's CA in PEM format."
                  .formatted(BackupKeys.S3_TRUSTSTORE.key(), file, e.getMessage())));
    }
  }

  S3Call begin(S3Call.Operation operation, String url) {
    return new S3Call(operation, url, timeoutMs);
  }

  /**
   * Sends a request, with the SDK's retries. It runs on a virtual thread, because only an interrupt
   * of such a thread ends every socket operation, including a TLS write.
   */
  <T> T send(S3Call call, Request<T> request) {
    if (call.remainingNs() <= 0) {
      throw call.timedOut();
    }
    var task = new FutureTask<T>(() -> request.sendWith(client));
    Thread.startVirtualThread(task);
    try {
      T response = await(call, task);
      Progress.report(); // not for the call, whose responses may all stall after their headers

      return response;
    } catch (TimeoutException | InterruptedException e) {
      task.cancel(true);
      throw call.timedOut();
    } catch (ExecutionException e) {
      throw failures.explain(call, e);
    }
  }

  private static <T> T await(S3Call call, FutureTask<T> task)
      throws TimeoutException, InterruptedException, ExecutionException {
    while (true) {
      try {
        return task.get(call.remainingNs(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (call.remainingNs() <= 0) {
          throw e;
        }
      }
    }
  }
}
