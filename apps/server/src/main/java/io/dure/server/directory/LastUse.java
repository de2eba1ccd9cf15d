package io.dure.server.directory;

import io.dure.config.file.UserFiles;
import io.dure.runtime.storage.FileIdentity;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;

/**
 * The content of a {@link DirectoryRecord}: how a broker has last used a data directory.
 *
 * @param hadPeers see {@link MetaProperties#hasPeers}
 */
record LastUse(UUID cluster, boolean hadPeers, Location location, FileIdentity identity) {
  /**
   * @throws IllegalArgumentException if the file is damaged
   */
  static LastUse read(Path file) throws IOException {
    var values = new Properties();
    try (Reader in = Files.newBufferedReader(file)) {
      values.load(in);
    }
    String birth = required(values, "birth.ns");
    return new LastUse(
        UUID.fromString(required(values, "cluster.id")),
        Boolean.parseBoolean(required(values, "had.peers")),
        new Location(required(values, "real.path"), required(values, "mount.point")),
        new FileIdentity(
            Long.parseLong(required(values, "inode")),
            birth.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(birth))));
  }

  private static String required(Properties values, String key) {
    String value = values.getProperty(key);
    if (value == null) {
      throw new IllegalArgumentException(key + " is missing");
    }
    return value;
  }

  void write(Path file) throws IOException {
    OptionalLong birth = identity.birthNs();
    UserFiles.write(
        file,
        Map.of(
            "cluster.id", cluster.toString(),
            "had.peers", Boolean.toString(hadPeers),
            "real.path", location.realPath(),
            "mount.point", location.mountPoint(),
            "inode", Long.toString(identity.inode()),
            "birth.ns", birth.isPresent() ? Long.toString(birth.getAsLong()) : ""));
  }
}
