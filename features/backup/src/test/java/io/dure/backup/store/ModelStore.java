package io.dure.backup.store;

import io.dure.s3.S3Model;
import io.dure.s3.S3Server;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Opens buckets of an {@link S3Model}. As an extension, it gives the AWS SDK test keys before each
 * test, and restores the system properties afterwards.
 */
final class ModelStore implements BeforeEachCallback, AfterEachCallback {
  private final Properties original = new Properties();

  @Override
  public void beforeEach(ExtensionContext context) {
    original.putAll(System.getProperties());
    S3Server.PROPERTIES.forEach(System::setProperty);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    System.getProperties().keySet().retainAll(original.keySet());
    System.getProperties().putAll(original);
  }

  /** Returns the stores of a broker with this endpoint, and more settings as key=value. */
  static Stores stores(String endpoint, String... settings) {
    Map<String, String> all = new HashMap<>(Map.of("backup.s3.endpoint.url", endpoint));
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      all.put(parts[0], parts[1]);
    }
    return new Stores(TestSettings.of(all));
  }

  /** Opens the bucket that every model has. */
  static Bucket open(S3Model model, String... settings) {
    return stores(model.endpoint(), settings).open("s3://" + S3Server.BUCKET);
  }
}
