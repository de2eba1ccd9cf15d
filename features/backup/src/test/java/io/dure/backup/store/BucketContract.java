package io.dure.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.runtime.storage.FileDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior that all stores share. */
public abstract class BucketContract {
  /** Opens the objects below a prefix that no other test uses. */
  protected abstract Bucket open(String prefix);

  protected static Content text(String text) {
    return Content.of(UTF_8.encode(text));
  }

  protected static BackupException failureOf(Runnable request) {
    BackupException failure = catchThrowableOfType(BackupException.class, request::run);
    assertThat(failure).as("the request's failure").isNotNull();
    return failure;
  }

  protected static ByteBuffer randomBytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  protected static ByteBuffer contentOf(DiskFile file) {
    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
    file.read(0, bytes);
    return bytes.flip();
  }

  private static List<String> keys(List<BucketReader.Entry> entries) {
    return entries.stream().map(BucketReader.Entry::key).toList();
  }

  @Test
  void listIsSortedAndResumesAfterAnyKey() {
    Bucket bucket = open("sorted");
    List<String> all =
        List.of(
            "claims/a",
            "log/t/1/s/1",
            "log/t/1/s/2",
            "log/t/1/u/1",
            "log/t/10/s/1",
            "log/t/2/s/1",
            "points/1.5Z");
    all.reversed().forEach(key -> bucket.put(key, text("x")));
    open("sorted2").put("other", text("x"));

    assertThat(keys(bucket.listAll(""))).isEqualTo(all);
    assertThat(keys(bucket.listAll("log/t/1/"))).isEqualTo(all.subList(1, 4));
    assertThat(bucket.listAll("absent/")).isEmpty();
    for (String key : all) {
      for (int length = 0; length <= key.length(); length++) {
        for (String suffix : List.of("", "~")) {
          String after = key.substring(0, length) + suffix;
          // As in backups, the directories in `after` are complete, and the name may be partial.
          if (length == key.length() || after.matches("(.*/)?~?")) {
            for (String prefix : List.of("", "log/t/", "log/t/1/s/")) {
              assertThat(keys(bucket.list(prefix, after, 2)))
                  .as("below '%s' after '%s'", prefix, after)
                  .isEqualTo(
                      all.stream()
                          .filter(it -> it.startsWith(prefix) && it.compareTo(after) > 0)
                          .limit(2)
                          .toList());
            }
          }
        }
      }
    }
    assertThat(keys(bucket.list("points/", "points/1.4Z", 9))).containsExactly("points/1.5Z");
    assertThat(keys(bucket.list("points/", "points/1", 9))).containsExactly("points/1.5Z");
  }

  @Test
  void listContinuesBeyondOnePage() {
    Bucket bucket = open("pages");
    List<String> all =
        IntStream.range(0, 1_010).mapToObj(i -> "d/" + i / 600 + "/" + (10_000 + i)).toList();
    all.parallelStream().forEach(key -> bucket.put(key, Content.EMPTY));

    assertThat(keys(bucket.list("d/", "", BucketReader.PAGE))).isEqualTo(all.subList(0, 1_000));
    assertThat(keys(bucket.listAll("d/"))).isEqualTo(all);
  }

  @Test
  void getReturnsExactlyTheRangeInAWritableBuffer() {
    Bucket bucket = open("ranges");
    bucket.put("a", text("replaced by the next write"));
    bucket.put("a", text("0123456789"));

    assertThat(bucket.get("a", 0, 10)).isEqualTo(UTF_8.encode("0123456789"));
    assertThat(bucket.get("a", 9, 1)).isEqualTo(UTF_8.encode("9"));
    ByteBuffer middle = bucket.get("a", 3, 4);
    assertThat(middle.position()).isZero();
    assertThat(middle.hasArray()).isTrue();
    assertThat(middle).isEqualTo(UTF_8.encode("3456"));
  }

  @Test
  void shortOrMissingObjectIsDamageAndIsNamed() {
    Bucket bucket = open("damage");
    bucket.put("a", text("0123456789"));
    bucket.put("empty", Content.EMPTY);

    record Read(String key, long position, int length) {}
    for (Read read :
        List.of(
            new Read("a", 0, 11),
            new Read("a", 9, 2),
            new Read("a", 10, 1),
            new Read("a", 99, 1),
            new Read("empty", 0, 1),
            new Read("absent", 0, 1),
            new Read("no/directory", 5, 1))) {
      BackupException failure =
          failureOf(() -> bucket.get(read.key(), read.position(), read.length()));
      assertThat(failure.isDamage()).as("%s: %s", read, failure).isTrue();
      assertThat(failure).hasMessageContaining(bucket.urlOf(read.key()));
    }
  }

  @Test
  void downloadWritesExactlyTheRangeToTheStartOfAFile(@TempDir Path directory) {
    Bucket bucket = open("download");
    ByteBuffer bytes = randomBytes(700_000);
    bucket.put("a", Content.of(bytes));

    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("range")) {
      bucket.download("a", 7, 600_001, file);

      assertThat(contentOf(file)).isEqualTo(bytes.slice(7, 600_001));
      assertThat(failureOf(() -> bucket.download("a", 7, 700_000, file)).isDamage()).isTrue();
      assertThat(failureOf(() -> bucket.download("a", 700_000, 1, file)).isDamage()).isTrue();
      assertThat(failureOf(() -> bucket.download("absent", 0, 1, file)).isDamage()).isTrue();
    }
  }

  @Test
  void failureOfTheTargetFileIsNotAFailureOfTheStore(@TempDir Path directory) {
    Bucket bucket = open("target");
    bucket.put("a", text("0123456789"));

    try (FileDisk disk = FileDisk.open(directory)) {
      DiskFile closed = disk.open("range");
      closed.close();

      assertThatThrownBy(() -> bucket.download("a", 0, 10, closed))
          .isInstanceOf(DiskException.class);
    }
  }

  @Test
  void emptyObjectIsListedUntilItIsDeleted() {
    Bucket bucket = open("empty");
    bucket.put("a/b/c", Content.EMPTY);
    bucket.put("z", text("123"));
    assertThat(bucket.listAll("a/")).containsExactly(new BucketReader.Entry("a/b/c", 0));

    bucket.delete("a/b/c");
    bucket.delete("a/b/c");
    bucket.delete("never/written");

    assertThat(bucket.list("", "", 1)).containsExactly(new BucketReader.Entry("z", 3));
  }

  @Test
  void prefixMayContainSpacesAndSymbols() {
    roundTrip("odd one/a+b&c=d%20e<f>");
  }

  protected void roundTrip(String prefix) {
    Bucket bucket = open(prefix);
    bucket.put("k/1", text("one"));
    bucket.put("k/2", text("two"));

    assertThat(keys(bucket.list("k/", "k/1", 9))).containsExactly("k/2");
    assertThat(bucket.get("k/2", 0, 3)).isEqualTo(UTF_8.encode("two"));
    assertThat(bucket.urlOf("k/2")).endsWith("/" + prefix + "/k/2");
    bucket.delete("k/1");
    assertThat(keys(bucket.listAll(""))).containsExactly("k/2");
  }

  @Test
  void partsOfFilesAreStoredInOrderBeforeTheTail(@TempDir Path directory) {
    Bucket bucket = open("parts");
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("segment")) {
      file.write(0, ByteBuffer.wrap(bytes));
      var parts = List.of(new Content.Part(file, 400_000, 600_001), new Content.Part(file, 7, 9));
      bucket.put("chunk", new Content(parts, UTF_8.encode("tail")));

      var beyond = new Content(List.of(new Content.Part(file, 1, bytes.length)), UTF_8.encode(""));
      assertThatThrownBy(() -> bucket.put("cut", beyond))
          .hasMessageContaining("segment has been truncated");
    }

    var expected = ByteBuffer.allocate(600_014).put(bytes, 400_000, 600_001).put(bytes, 7, 9);
    assertThat(bucket.get("chunk", 0, 600_014))
        .isEqualTo(expected.put(UTF_8.encode("tail")).flip());
    assertThat(bucket.listAll("")).containsExactly(new BucketReader.Entry("chunk", 600_014));
  }
}
