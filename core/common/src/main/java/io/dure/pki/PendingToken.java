package io.dure.pki;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token that was created from a data directory and that the node has not yet reported to the
 * controller. It is stored as an empty file, {@code security/token.ID.END[.USES]}. The file name
 * contains all the information, so the node can read it even if another user created the file.
 */
public record PendingToken(Path data, String id, Instant end, OptionalInt maxUses) {
  private static final Pattern NAME =
      Pattern.compile("token\\.(\\p{XDigit}{16})\\.(\\d{1,10})(?:\\.(\\d{1,6}))?");

  public static PendingToken of(Path data, JoinToken token) {
    return new PendingToken(data, token.id(), token.expiry(), token.maxUses());
  }

  /** Returns all pending tokens in a data directory. */
  public static List<PendingToken> in(Path data) throws IOException {
    List<PendingToken> found = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(data.resolve(SecurityDirectory.NAME))) {
      for (Path file : files) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
          String uses = name.group(3);
          found.add(
              new PendingToken(
                  data,
                  name.group(1),
                  Instant.ofEpochSecond(Long.parseLong(name.group(2))),
                  uses == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(uses))));
        }
      }
    }
    return found;
  }

  private Path file() {
    String uses = maxUses.isPresent() ? "." + maxUses.getAsInt() : "";
    return data.resolve(SecurityDirectory.NAME)
        .resolve("token." + id + "." + end.getEpochSecond() + uses);
  }

  public void store() throws IOException {
    PrivateFiles.write(file(), "");
  }

  public boolean exists() {
    return Files.exists(file());
  }

  /** Returns the operating system user that created the token. */
  public String owner() throws IOException {
    return Files.getOwner(file()).getName();
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file());
    PrivateFiles.flushParent(file());
  }
}
