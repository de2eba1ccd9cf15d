package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The documents of all files, with the overrides of one profile.
 *
 * @param profiles the names of all profiles in the files
 * @param roots for each file, the file or directory that the user has named
 */
record ResourceFiles(List<Yaml> documents, NavigableSet<String> profiles, Map<Path, Path> roots) {
  private static final List<String> KEYS =
      List.of(
          "team",
          "prefixes",
          "ignore",
          "topics",
          "queues",
          "users",
          "members",
          "acls",
          "quotas",
          "schemas");

  /** Reads files, and the YAML files below directories except hidden ones. */
  static ResourceFiles read(List<Path> paths, Optional<String> profile) throws IOException {
    var files = new LinkedHashMap<Path, Path>();
    var result = new ResourceFiles(new ArrayList<>(), new TreeSet<>(), new HashMap<>());
    for (Path path : paths) {
      for (Path file : Files.isDirectory(path) ? below(path) : List.of(path)) {
        files.putIfAbsent(Files.isRegularFile(file) ? file.toRealPath() : file, file);
        result.roots.putIfAbsent(file, path);
      }
    }
    var problems = new Problems();
    for (Path file : files.values()) {
      problems.attempt(() -> {
        List<Yaml> documents = YamlReader.read(file);
        if (documents.isEmpty()) {
          // A failed export leaves such a file, whose resources would otherwise be pruned.
          throw new Location(file, 1).error("the file declares nothing; delete it, or write {}");
        }
        documents.forEach(it -> result.add(it, profile));
      });
    }
    problems.requireNone();
    return result;
  }

  private static List<Path> below(Path directory) throws IOException {
    var files = new ArrayList<Path>();
    Files.walkFileTree(
        directory,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
            return !path.equals(directory) && String.valueOf(path.getFileName()).startsWith(".")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
            if (String.valueOf(path.getFileName()).matches("(?is)[^.].*\\.ya?ml")) {
              files.add(path);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    if (files.isEmpty()) {
      throw new CommandException(directory + " contains no .yaml or .yml files");
    }
    return files.stream().sorted().toList();
  }

  private void add(Yaml document, Optional<String> profile) {
    var own = new LinkedHashMap<>(document.entries());
    own.keySet().removeIf(key -> key.startsWith("x-") || key.equals("profiles"));
    var result = new Yaml(document.at(), new Yaml.Entries(own));
    result.entries(Stream.concat(KEYS.stream(), Stream.of("profiles")).toList());
    Map<String, Yaml> overrides = document.get("profiles").map(Yaml::entries).orElse(Map.of());
    overrides.values().forEach(it -> it.entries(KEYS));
    profiles.addAll(overrides.keySet());
    documents.add(profile.map(overrides::get).map(result::with).orElse(result));
  }

  ResourceFiles only(Yaml document) {
    return new ResourceFiles(List.of(document), profiles, roots);
  }

  /** Returns the names in a file's path from its root on, and its own without the extension. */
  List<String> namesOf(Path file) {
    Path root = roots.getOrDefault(file, file).toAbsolutePath().normalize();
    Path absolute = file.toAbsolutePath().normalize();
    var names = new ArrayList<String>();
    absolute
        .subpath(Math.max(0, root.getNameCount() - 1), absolute.getNameCount())
        .forEach(it -> names.add(it.toString()));
    names.add(names.removeLast().replaceFirst("(?i)\\.ya?ml$", ""));
    return names;
  }

  /** Returns the documents that have a section. A section without a value counts as absent. */
  List<Yaml> with(String section) {
    return documents.stream()
        .filter(it -> it.get(section).filter(value -> !value.isNothing()).isPresent())
        .toList();
  }

  /** Passes on the entries of a section in all documents, and reports names that occur twice. */
  void forEach(String section, Problems problems, BiConsumer<String, Yaml> action) {
    var seen = new HashMap<String, Yaml>();
    for (Yaml document : with(section)) {
      problems.attempt(() ->
          document
              .required(section)
              .entries()
              .forEach((name, entry) ->
                  problems.attempt(() -> {
                    Yaml first = seen.putIfAbsent(name, entry);
                    if (first != null) {
                      throw entry.at().error(name + " is already declared at " + first.at());
                    }
                    action.accept(name, entry);
                  })));
    }
  }

  /** Passes on the items of a section that is a list. */
  void forEachItem(String section, Problems problems, Consumer<Yaml> action) {
    with(section).stream()
        .flatMap(it -> it.items(section).stream())
        .forEach(item -> problems.attempt(() -> action.accept(item)));
  }
}
