package io.dure.it.mirror;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.MirrorPair;
import io.dure.it.fixture.SecureFork;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates between two secure clusters with the permissions that the manual lists. */
@Tag("soak")
class MirrorSecurityIT {
  private static final String PASSWORD = "Xq7-password-of-the-source";

  private final StringBuilder outputs = new StringBuilder();

  @Test
  void secureSourceIsCopiedWithoutItsFenceAndItsPasswordAppearsNowhere(@TempDir Path directory)
      throws Exception {
    Path old = Files.createDirectory(directory.resolve("old"));
    Path current = Files.createDirectory(directory.resolve("new"));
    try (SecureFork source = SecureFork.start(1, old);
        SecureFork target = SecureFork.start(1, current)) {
      Path password = Files.writeString(directory.resolve("password"), PASSWORD);
      source.create("mirror", "--password-file", password.toString(), "--read", "*");
      ok(source, "acl add mirror describe-configs topic *");
      ok(source, "acl add mirror describe group *");
      ok(source, "acl add mirror describe cluster");
      ok(source, "acl add shop --write orders");
      ok(source, "produce orders --create -m a");
      Path file = source.client("mirror");
      Path wrong =
          Files.writeString(
              directory.resolve("wrong"), Files.readString(file).replace(PASSWORD, PASSWORD + "2"));

      assertThat(run(target, "mirror create old --source-config " + wrong).status()).isEqualTo(1);
      ok(target, "mirror check --source-config " + file);
      ok(target, "mirror create old --source-config " + file);
      assertThat(run(target, "mirror alter old --from " + source.address(1)).status()).isEqualTo(1);
      ok(target, "mirror alter old --rate-limit 5MB --source-config " + file);
      await()
          .atMost(MirrorPair.TIMEOUT)
          .untilAsserted(() -> assertThat(ok(target, "mirror status")).contains("] 100%"));
      ok(target, "mirror verify old");
      ok(source, "acl add * --deny write topic *");
      ok(target, "mirror promote old --yes");
      ok(target, "mirror status -o json");
      run(target, "doctor -o json");

      target.create("shop");
      assertSuccess(target.dure("shop", "b", "produce", "orders"));
      assertThat(ok(target, "consume orders --to-end").lines()).containsExactlyInAnyOrder("a", "b");
      assertThat(Files.readString(target.data(1).resolve("audit.log")))
          .contains("created mirror old")
          .doesNotContain(PASSWORD);
      assertThat(Files.readString(current.resolve("1.log"))).doesNotContain(PASSWORD);
      assertThat(outputs).doesNotContain(PASSWORD);
    }
  }

  private String ok(SecureFork cluster, String line) throws Exception {
    return assertSuccess(run(cluster, line)).out();
  }

  private Result run(SecureFork cluster, String line) throws Exception {
    Result result = cluster.dure("admin", "", line.split(" ", -1));
    outputs.append(result.out()).append(result.errors());
    return result;
  }
}
