import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies jars without the native libraries of other platforms: {@code Repack PROCESSORS TIMESTAMP
 * DIRECTORY JAR…}. PROCESSORS is a regular expression for this processor's name in a path. The
 * copies are reproducible, and uncompressed because the enclosing archive is compressed.
 */
final class Repack {
  private static final Pattern NATIVE = Pattern.compile("\\.(so|dll|dylib|jnilib|a)$");

  /** A reader that streams a jar expects the manifest first. */
  private static final Comparator<ZipEntry> ORDER =
      Comparator.comparing((ZipEntry entry) -> !entry.getName().equals(JarFile.MANIFEST_NAME))
          .thenComparing(ZipEntry::getName);

  private Repack() {}

  public static void main(String[] args) throws IOException {
    Pattern platform = Pattern.compile("(^|/)[Ll]inux/(" + args[0] + ")/");
    LocalDateTime time = OffsetDateTime.parse(args[1]).toLocalDateTime();
    for (String jar : List.of(args).subList(3, args.length)) {
      Path source = Path.of(jar);
      repack(source, Path.of(args[2]).resolve(source.getFileName()), platform, time);
    }
  }

  private static void repack(Path source, Path target, Pattern platform, LocalDateTime time)
      throws IOException {
    try (var from = new ZipFile(source.toFile());
        var to = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      for (ZipEntry entry : from.stream().sorted(ORDER).toList()) {
        String name = entry.getName();
        boolean isForeign = NATIVE.matcher(name).find() && !platform.matcher(name).find();
        if (!entry.isDirectory() && !isForeign) {
          byte[] bytes = from.getInputStream(entry).readAllBytes();
          to.putNextEntry(storedEntry(name, bytes, time));
          to.write(bytes);
        }
      }
    }
  }

  private static ZipEntry storedEntry(String name, byte[] bytes, LocalDateTime time) {
    var checksum = new CRC32();
    checksum.update(bytes);
    var entry = new ZipEntry(name);
    entry.setMethod(ZipEntry.STORED);
    entry.setSize(bytes.length);
    entry.setCrc(checksum.getValue());
    entry.setTimeLocal(time);
    return entry;
  }
}
