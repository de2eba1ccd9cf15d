package io.dure.cli.files;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Writes documents of maps, lists and text, with one line for each resource. */
final class YamlWriter {
  private static final int RESOURCE_DEPTH = 2;

  private YamlWriter() {}

  static String write(List<Map<String, Object>> documents) {
    var settings =
        DumpSettings.builder()
            .setSchema(new CoreSchema())
            .setSplitLines(false)
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .setNonPrintableStyle(NonPrintableStyle.ESCAPE)
            .build();
    List<Node> nodes = documents.stream().map(it -> node(it, 0)).toList();
    return new Present(settings)
        .emitToString(new Serialize(settings).serializeAll(nodes).iterator());
  }

  private static Node node(Object value, int depth) {
    FlowStyle style = depth < RESOURCE_DEPTH ? FlowStyle.BLOCK : FlowStyle.FLOW;
    if (value instanceof Map<?, ?> map) {
      boolean hasLines =
          map.values().stream().anyMatch(it -> it instanceof String text && text.contains("\n"));
      var entries = new ArrayList<NodeTuple>();
      map.forEach(
          (key, each) -> entries.add(new NodeTuple(text((String) key), node(each, depth + 1))));
      return new MappingNode(Tag.MAP, entries, hasLines ? FlowStyle.BLOCK : style);
    } else if (value instanceof Collection<?> items) {
      return new SequenceNode(
          Tag.SEQ, items.stream().map(it -> node(it, depth + 1)).toList(), style);
    }
    String text = value.toString();
    return text.matches("true|false")
        ? new ScalarNode(Tag.BOOL, text, ScalarStyle.PLAIN)
        : text.matches("0|-?[1-9]\\d*")
            ? new ScalarNode(Tag.INT, text, ScalarStyle.PLAIN)
            : text(text);
  }

  /** The library adds quotes where the text would read as something else. */
  private static Node text(String text) {
    return new ScalarNode(
        Tag.STR, text, text.contains("\n") ? ScalarStyle.LITERAL : ScalarStyle.PLAIN);
  }
}
