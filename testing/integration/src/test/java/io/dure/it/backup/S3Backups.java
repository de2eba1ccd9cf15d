package io.dure.it.backup;

import io.dure.backup.store.Bucket;
import io.dure.backup.store.Stores;
import io.dure.backup.store.TestSettings;
import io.dure.base.Repository;
import io.dure.config.BackupKeys;
import io.dure.s3.S3Server;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Connects brokers and tests to the backups on an {@link S3Server}. Brokers that {@code Launcher}
 * starts have its keys. Stateless.
 */
final class S3Backups {
  private S3Backups() {}

  /** Starts a server with its files in {@code directory}, and gives this JVM its keys. */
  static S3Server start(Path directory) throws IOException, InterruptedException {
    S3Server.PROPERTIES.forEach(System::setProperty);
    return S3Server.start(Repository.file(""), directory, FreePorts.next(S3Server.PORTS));
  }

  static String url(String prefix) {
    return BackupKeys.normalized("s3://" + S3Server.BUCKET + "/" + prefix);
  }

  /** Returns the settings, as key=value, with which a broker can restore from the server. */
  static String[] settings(S3Server server) {
    return new String[] {"backup.s3.endpoint.url=" + server.endpoint()};
  }

  /** Returns the settings with which a broker also writes its backup below {@code prefix}. */
  static String[] settings(S3Server server, String prefix) {
    return new String[] {
      "backup.s3.endpoint.url=" + server.endpoint(), "backup.url=" + url(prefix)
    };
  }

  /** Opens the objects below {@code prefix} in this process. */
  static Bucket open(S3Server server, String prefix) {
    return new Stores(TestSettings.of(Map.of("backup.s3.endpoint.url", server.endpoint())))
        .open(url(prefix));
  }

  /** Returns a new client of the AWS SDK. */
  static S3Client client(S3Server server) {
    return S3Client.builder()
        .endpointOverride(URI.create(server.endpoint()))
        .region(Region.US_EAST_1)
        .forcePathStyle(true)
        .build();
  }
}
