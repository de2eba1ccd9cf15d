package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.server.directory.MetaProperties;
import io.dure.server.directory.Mount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the volumes of a container that appear to be meant for the broker's data, but do not
 * receive it. The operator would otherwise notice the mistake when the container is removed.
 */
public final class UnusedVolumes {
  /** The volume that the image declares, which exists even if the operator did not ask for it. */
  private static final String OWN_VOLUME = "/var/lib/dure";

  /** Mount points that container engines create, or that Kafka's images declare for other files. */
  private static final Pattern NOT_FOR_DATA =
      Pattern.compile("/|/tmp|/(proc|sys|dev|etc|run|var/run|var/log|mnt/shared/config)(/.*)?");

  /** The number of entries of one volume that are examined. */
  private static final int MAX_ENTRIES = 1_000;

  private UnusedVolumes() {}

  /** Returns whether the image's entry point has started this process. */
  public static boolean isInImage(Map<String, String> variables) {
    return variables.containsKey(ImageVariables.ROOT);
  }

  /** Returns a warning for each unused volume. */
  public static List<String> warnings(Map<String, String> settings, Map<String, String> variables)
      throws ConfigException {
    var image = new ImageVariables(variables);
    Path data = DataLocation.directory(settings);
    List<Path> volumes = volumes(image);
    boolean isOnVolume = volumes.stream().anyMatch(data::startsWith);
    List<String> warnings = new ArrayList<>();
    for (Path volume : volumes) {
      List<Path> entries = entries(volume);
      Optional<Path> otherData =
          Stream.concat(Stream.of(volume), entries.stream())
              .filter(each -> !each.equals(data) && Files.exists(each.resolve(MetaProperties.NAME)))
              .findFirst();
      boolean hasOtherUse =
          !entries.isEmpty()
              || isNamed(volume, settings.values())
              || (isOnVolume && volume.equals(image.path(OWN_VOLUME)));
      if (otherData.isPresent()) {
        warnings.add(
            ("%s contains a broker's data, but this broker uses %s. If Dure wrote that data, set"
                    + " DURE_LOG_DIRS to its directory; if Kafka did, see docs/data/migrate.md")
                .formatted(otherData.get(), data));
      } else if (!data.startsWith(volume) && !volume.startsWith(data) && !hasOtherUse) {
        warnings.add(
            "the volume at %s is not used: the data directory is %s%s. To use the volume, set DURE_LOG_DIRS=%s"
                .formatted(
                    volume, data, isOnVolume ? "" : ", which is lost with the container", volume));
      }
    }
    return warnings;
  }

  /** Returns whether a setting refers to the volume, as {@code backup.url=file:/backup} does. */
  private static boolean isNamed(Path volume, Collection<String> values) {
    Pattern path = Pattern.compile("(file:/*)?" + Pattern.quote(volume.toString()) + "(/.*)?");
    return values.stream().anyMatch(path.asMatchPredicate());
  }

  /** Returns the directories that are mounted for writing. */
  private static List<Path> volumes(ImageVariables image) {
    return Mount.listedIn(image.path(Mount.TABLE)).stream()
        .filter(Mount::isWritable)
        .map(Mount::point)
        .filter(NOT_FOR_DATA.asMatchPredicate().negate())
        .distinct()
        .map(image::path)
        .filter(Files::isDirectory)
        .toList();
  }

  /** Returns the entries of a volume, except those that a new volume may have. */
  private static List<Path> entries(Path volume) {
    try (Stream<Path> entries = Files.list(volume)) {
      return entries
          .filter(entry -> !entry.getFileName().toString().matches("\\..*|lost\\+found"))
          .limit(MAX_ENTRIES)
          .toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(); // a volume that the broker cannot read is not in use either
    }
  }
}
