package io.dure.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryBucketTest extends BucketContract {
  @TempDir Path directory;

  @Override
  protected Bucket open(String prefix) {
    Bucket bucket = withoutCreating(prefix);
    bucket.create();
    return bucket;
  }

  private Bucket withoutCreating(String prefix) {
    return new Stores(TestSettings.DISABLED).open("file://" + directory + "/" + prefix);
  }

  @Test
  void putLeavesAnEmptyMountPointEmpty() {
    assertThat(failureOf(() -> withoutCreating("cluster").put("log/t/1", text("x"))))
        .hasMessageContaining("has disappeared")
        .matches(it -> it.isPermanent() && !it.isDamage());
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void putRemovesOnlyAbandonedIncompleteFiles() throws IOException {
    Path incomplete = Files.createDirectories(directory.resolve("b/.incomplete"));
    Path abandoned = Files.createFile(incomplete.resolve("abandoned"));
    Path active = Files.createFile(incomplete.resolve("active"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(1_000_000));

    open("b").put("a", text("x"));

    assertThat(incomplete.toFile().listFiles()).containsExactly(active.toFile());
    assertThat(open("b").listAll("")).hasSize(1);
  }

  @Test
  void putSucceedsWhileItsEmptyDirectoryIsDeleted() {
    Bucket bucket = open("b");
    var writer =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 50; i++) {
            bucket.put("log/t/0/new", Content.EMPTY);
            bucket.delete("log/t/0/new");
          }
        });
    for (int i = 0; i < 20_000 && !writer.isDone(); i++) {
      bucket.delete("log/t/0/old");
    }
    writer.join();
  }

  @Test
  void deleteKeepsALinkToADirectory() throws IOException {
    Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
    Files.createSymbolicLink(
        Files.createDirectory(directory.resolve("b")).resolve("log"), elsewhere);
    Bucket bucket = open("b");
    bucket.put("log/t/1", text("x"));
    bucket.put("log/u/1", text("x"));

    bucket.delete("log/t/1");

    assertThat(bucket.listAll("")).containsExactly(new BucketReader.Entry("log/u/1", 1));
    assertThat(elsewhere.resolve("t")).doesNotExist();
  }

  /** Only root can read this directory, which the top of a file system has. */
  @Test
  void listSkipsLostAndFound() throws IOException {
    Files.createFile(Files.createDirectories(directory.resolve("b/lost+found")).resolve("1"));

    assertThat(open("b").listAll("")).isEmpty();
  }

  @Test
  void newBackupIsAsPrivateAsADataDirectory() throws IOException {
    open("b").put("a", text("x"));

    assertThat(Files.getPosixFilePermissions(directory.resolve("b")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void fileInThePathFailsEveryRequestPermanently() throws IOException {
    Files.createFile(directory.resolve("file"));

    assertAllFail(withoutCreating("file"), "is not a directory");
    assertAllFail(withoutCreating("file/cluster"), "is not a directory");
  }

  @Test
  void invalidPathFailsEveryRequestPermanently() {
    assertAllFail(withoutCreating("a\0b"), "is invalid");
  }

  private static void assertAllFail(Bucket bucket, String cause) {
    for (Runnable request :
        List.<Runnable>of(
            bucket::create,
            () -> bucket.put("a/b", text("x")),
            () -> bucket.get("a/b", 0, 1),
            () -> bucket.listAll("a/"),
            () -> bucket.delete("a/b"))) {
      assertThat(failureOf(request))
          .hasMessageContaining(cause)
          .matches(it -> it.isPermanent() && !it.isDamage());
    }
  }

  /** The chunks of a point are deleted once its own deletion has succeeded. */
  @Test
  void deleteFailsWhileTheDirectoryIsNotMounted() {
    assertThat(failureOf(() -> withoutCreating("cluster").delete("points/1")))
        .hasMessageContaining("has disappeared");
  }

  @Test
  void listingPassesMoreThanAPageOfOneDirectory(@TempDir Path root) throws IOException {
    for (int i = 1_000; i < 2_005; i++) {
      Files.createDirectory(root.resolve("empty" + i));
    }
    Files.createFile(root.resolve("object"));

    assertThat(new DirectoryBucket(root + "/").list("", "", 1))
        .containsExactly(new BucketReader.Entry("object", 0));
  }
}
