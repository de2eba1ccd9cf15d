package io.dure.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StoresTest {
  /** Event loops open buckets, and must not wait for the SDK's classes. */
  @Test
  void openLoadsNoClassOfTheSdk() throws Exception {
    Set<String> requested = new TreeSet<>();
    var loader =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            requested.add(name);
            if (!name.startsWith(Stores.class.getPackageName())) {
              return super.loadClass(name, resolve);
            }
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
              byte[] bytes = file.readAllBytes();
              Class<?> loaded = findLoadedClass(name);
              return loaded != null ? loaded : defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
              throw new ClassNotFoundException(name, e);
            }
          }
        };
    Class<?> settings = loader.loadClass(BackupSettings.class.getName());
    Class<?> stores = loader.loadClass(Stores.class.getName());

    Object disabled = loader.loadClass(TestSettings.class.getName()).getField("DISABLED").get(null);

    stores
        .getMethod("open", String.class)
        .invoke(stores.getConstructor(settings).newInstance(disabled), "s3://bucket/prefix");

    assertThat(requested)
        .contains(S3Bucket.class.getName())
        .noneMatch(it -> it.startsWith("software."));
  }

  @Test
  void urlOfAnObjectStartsWithTheUrlOfItsBucket() {
    var stores = new Stores(TestSettings.DISABLED);

    for (String url : Set.of("s3://bucket", "s3://bucket/a b/c", "file:///a b/c")) {
      assertThat(stores.open(url).urlOf("k/1")).isEqualTo(url + "/k/1");
    }
  }
}
