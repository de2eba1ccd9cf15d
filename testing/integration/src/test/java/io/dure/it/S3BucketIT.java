package io.dure.it;

import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the S3 store against SeaweedFS. */
class S3BucketIT extends BucketContract {
  private static S3Server server;

  @BeforeAll
  static void startServer(@TempDir Path directory) {
    server = S3Server.start(directory);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  protected Bucket open(String prefix) {
    return server.open(prefix);
  }

  @Test
  void prefixMayContainAnyLetters() {
    roundTrip("백업/é");
  }
}
