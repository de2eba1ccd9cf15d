package io.dure.cli.files;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.text.TextInput;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/** Reads the documents of one YAML file. */
final class YamlReader {
  private final Path file;

  /** Each anchor is converted once, so nested aliases do not multiply the work. */
  private final Map<Node, Yaml.Value> converted = new HashMap<>();

  private YamlReader(Path file) {
    this.file = file;
  }

  /** Returns the documents that are not empty. */
  static List<Yaml> read(Path file) {
    String text;
    try {
      text = TextInput.requireDecoded(TextInput.read(file));
    } catch (IOException e) {
      String name = e instanceof FileSystemException ? "" : file + ": ";
      throw new CommandException("cannot read " + name + FailureText.message(e));
    }
    var settings =
        LoadSettings.builder()
            .setSchema(new FailsafeSchema())
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setCodePointLimit(Integer.MAX_VALUE)
            .build();
    var reader = new YamlReader(file);
    var documents = new ArrayList<Yaml>();
    try {
      new Compose(settings).composeAllFromString(text).forEach(it -> documents.add(reader.of(it)));
    } catch (MarkedYamlEngineException e) {
      throw reader.at(e.getProblemMark()).error(reader.describe(e));
    } catch (ReaderException e) {
      String character = Character.toString(e.getCodePoint());
      int line = (int) text.substring(0, text.indexOf(character) + 1).lines().count();
      throw new Location(file, line)
          .error("YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw new CommandException(file + ": invalid YAML: " + e.getMessage());
    } catch (StackOverflowError _) {
      throw new CommandException(file + ": the YAML is nested too deeply");
    }
    documents.removeIf(Yaml::isNothing);
    return documents;
  }

  /** Omits the library's excerpt of the file, which may be a secret. */
  private String describe(MarkedYamlEngineException e) {
    String context = Objects.requireNonNullElse(e.getContext(), "");
    if (e.getProblem().contains("(TAB)")) {
      return "YAML does not allow a tab here; use spaces";
    }
    return "invalid YAML: "
        + e.getProblem()
        + (e.getContextMark().isEmpty() || context.isEmpty()
            ? ""
            : " (%s in line %d)".formatted(context, at(e.getContextMark()).line()))
        + ((context + e.getProblem()).contains("alias") ? "; quote a name that starts with *" : "");
  }

  private Location at(Optional<Mark> mark) {
    return new Location(file, mark.map(it -> it.getLine() + 1).orElse(1));
  }

  private Yaml of(Node node) {
    return new Yaml(at(node.getStartMark()), value(node));
  }

  private Yaml.Value value(Node node) {
    Location at = at(node.getStartMark());
    if (node.isRecursive()) {
      throw at.error("an anchor cannot contain its own alias");
    } else if (node.getTag().getValue().startsWith("!")) {
      throw at.error("the tag " + node.getTag() + " is not supported");
    } else if (node instanceof ScalarNode scalar) {
      return scalar.isPlain() && scalar.getValue().matches("|~|null|Null|NULL")
          ? new Yaml.Nothing(!scalar.getValue().isEmpty())
          : new Yaml.Text(scalar.getValue());
    }
    Yaml.Value value = converted.get(node);
    if (value == null) {
      value =
          node instanceof SequenceNode list
              ? new Yaml.Items(list.getValue().stream().map(this::of).toList())
              : new Yaml.Entries(entries((MappingNode) node));
      converted.put(node, value);
    }
    return value;
  }

  private Map<String, Yaml> entries(MappingNode mapping) {
    var entries = new LinkedHashMap<String, Yaml>();
    var merged = new ArrayList<Yaml>();
    for (NodeTuple tuple : mapping.getValue()) {
      Location at = at(tuple.getKeyNode().getStartMark());
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw at.error("a key must be a single value");
      }
      var entry = new Yaml(at, value(tuple.getValueNode()));
      if (key.isPlain() && key.getValue().equals("<<")) {
        merged.addAll(entry.items());
        continue;
      }
      Yaml first = entries.putIfAbsent(key.getValue(), entry);
      if (first != null) {
        throw at.error(
            "duplicate key %s; see line %d".formatted(key.getValue(), first.at().line()));
      }
    }
    merged.forEach(it -> it.entries().forEach(entries::putIfAbsent));
    return entries;
  }
}
