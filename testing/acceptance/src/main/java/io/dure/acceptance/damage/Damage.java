package io.dure.acceptance.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The types of damage to the data directory of a stopped broker. */
enum Damage {
  FLIP {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path file = pick(node.files(), random);
      byte[] bytes = Files.readAllBytes(file);
      int used = used(bytes);
      int bits = 1 + random.nextInt(3);
      for (int i = 0; i < bits && used > 0; i++) {
        bytes[random.nextInt(used)] ^= (byte) (1 << random.nextInt(8));
      }
      Files.write(file, bytes);
      return "%d bits of %s".formatted(bits, node.path().relativize(file));
    }
  },
  OVERWRITE {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path file = pick(node.files(), random);
      byte[] bytes = Files.readAllBytes(file);
      int from = random.nextInt(used(bytes) + 1);
      int to = Math.min(bytes.length, from + 1 + random.nextInt(MAX_OVERWRITTEN));
      if (random.nextBoolean()) {
        Arrays.fill(bytes, from, to, (byte) 0);
      } else {
        for (int i = from; i < to; i++) {
          bytes[i] = (byte) random.nextInt();
        }
      }
      Files.write(file, bytes);
      return "bytes %d to %d of %s".formatted(from, to, node.path().relativize(file));
    }
  },
  CUT {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path file = pick(node.files(), random);
      byte[] bytes = Files.readAllBytes(file);
      int left = random.nextInt(used(bytes) + 1);
      Files.write(file, Arrays.copyOf(bytes, left));
      return "%s to %d bytes".formatted(node.path().relativize(file), left);
    }
  },
  FILE {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path file = pick(node.files(), random);
      Files.delete(file);
      return node.path().relativize(file).toString();
    }
  },
  FOLDER {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path partition = pick(node.partitions(), random);
      NodeDirectory.delete(partition);
      return partition.getFileName().toString();
    }
  },
  EVERYTHING {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      NodeDirectory.delete(node.path());
      return "the whole data directory";
    }
  },
  OLDER_NODE {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      NodeDirectory.delete(node.path());
      NodeDirectory.copy(older, node.path());
      return "the whole data directory";
    }
  },
  OLDER_PARTITION {
    @Override
    String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException {
      Path partition = pick(new NodeDirectory(older).partitions(), random);
      Path now = node.path().resolve(partition.getFileName());
      NodeDirectory.delete(now);
      NodeDirectory.copy(partition, now);
      return partition.getFileName().toString();
    }
  };

  private static final int MAX_OVERWRITTEN = 8 << 10;

  /**
   * Applies the damage and returns a description of it.
   *
   * @param older a copy of the data directory from an earlier round
   * @param random selects the location
   */
  abstract String to(NodeDirectory node, Path older, RandomGenerator random) throws IOException;

  /** Returns the name used on the command line. */
  String option() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Path pick(List<Path> paths, RandomGenerator random) {
    return paths.get(random.nextInt(paths.size()));
  }

  /** Returns the length without trailing zeros, which come from preallocation. */
  private static int used(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }
}
