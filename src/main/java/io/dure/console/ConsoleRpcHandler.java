package io.dure.console;

import io.dure.base.JsonWriter;
import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Answers questions from the consoles of other nodes, so that each console can show the whole
 * cluster. A question is a name with query parameters, the answer is text. A node reports only what
 * it knows itself; no question changes anything.
 *
 * <pre>
 *   numbers?since=MS                                     the history, as JSON
 *   vitals?                                              name=value lines, for the checks
 *   replicas?topic=NAME&amp;from=N&amp;count=N                   replicas here of N partitions, as JSON
 *   messages?topic=NAME&amp;partition=N&amp;from=…&amp;limit=N       records of a partition led here, as JSON
 *   records?…                                            see {@link RecordQuery}; lines of {@link PartitionPage}
 *   record?topic=NAME&amp;partition=N&amp;offset=N&amp;skip=N        one record, from a byte on, as JSON
 *   clients?filter=TEXT                                  clients that push metrics, as JSON
 *   denials?                                             what clients were denied, as JSON
 *   console?                                             the URL of the pages; see {@link ConsoleLinks}
 *   sizes?at=TOPIC:PARTITION,…                           lines of topic, partition, size in bytes
 *   unread?at=TOPIC:PARTITION:OFFSET,…                   lines of topic, partition, end, time
 * </pre>
 */
final class ConsoleRpcHandler {
  /** Most bytes of a record's key or value; longer ones are truncated. */
  static final int MAX_TEXT_BYTES = 16 << 10;

  static final int MAX_MESSAGES = 200;

  /** The answer to {@code record?} if the record does not exist. */
  static final String GONE = "gone";

  private final NodeView nodeView;
  private final LocalRecordReader localRecordReader;
  private final RecordSearch search;
  private final History history;

  /** Empty while this node serves no pages. */
  private volatile String link = "";

  ConsoleRpcHandler(NodeView nodeView, LocalRecordReader localRecordReader, History history) {
    this.nodeView = nodeView;
    this.localRecordReader = localRecordReader;
    this.search = new RecordSearch(localRecordReader);
    this.history = history;
  }

  /** Sets what this node reports of its console: a {@link ConsoleLinks#report}. */
  void announce(String report) {
    link = report;
  }

  /** Returns the empty text if the question is unknown or cannot be answered here. */
  String answer(String question) {
    int mark = question.indexOf('?');
    if (mark < 0) {
      return "";
    }
    try {
      Query query = Query.of("GET", question.substring(0, mark), question.substring(mark + 1), "");
      return switch (query.path()) {
        case "numbers" -> history.write(query.number("since", 0, 0, Long.MAX_VALUE));
        case "vitals" -> vitals();
        case "replicas" -> replicas(query);
        case "messages" -> messages(query);
        case "records" -> records(query);
        case "record" -> record(query);
        case "unread" -> unread(query);
        case "clients" -> ClientApi.told(nodeView, query.value("filter").orElse(""));
        case "denials" -> DenialApi.report(nodeView);
        case "console" -> link;
        case "sizes" -> sizes(query);
        default -> "";
      };
    } catch (Query.Wrong e) {
      return "";
    }
  }

  private String vitals() {
    NodeView.Disk disk = nodeView.disk();
    return "wallMs=%d\ndiskTotal=%d\ndiskUsable=%d\ndiskLow=%b\nfailed=%s\nflushP99Ms=%.1f\nunheard=%s\nwaits=%s\nopen=%b\nmemory=%s\ndata=%s\n"
            .formatted(
                nodeView.wallMs(),
                disk.totalBytes(),
                disk.usableBytes(),
                disk.low(),
                String.join(",", nodeView.failures()),
                history.newest("flushP99"),
                nodeView.unheard().entrySet().stream()
                    .map(each -> each.getKey().value() + ":" + each.getValue())
                    .collect(Collectors.joining(",")),
                String.join(" ", nodeView.waits()),
                nodeView.isOpenToAll(),
                nodeView.memory().stream().map(MemoryUse::text).collect(Collectors.joining(" ")),
                disk.path())
        + nodeView
            .certificateEndsMs()
            .map(endsMs -> "certificateLeftMs=" + (endsMs - nodeView.wallMs()) + "\n")
            .orElse("");
  }

  /** Parses the lines of {@link #vitals}. */
  static Map<String, String> lines(String answer) {
    Map<String, String> values = new HashMap<>();
    answer
        .lines()
        .forEach(line -> {
          int equals = line.indexOf('=');
          if (equals > 0) {
            values.put(line.substring(0, equals), line.substring(equals + 1));
          }
        });
    return values;
  }

  private Optional<TopicImage> topic(Query query) {
    return nodeView.image().topic(query.needed("topic"));
  }

  private String replicas(Query query) {
    Optional<TopicImage> topic = topic(query);
    if (topic.isEmpty()) {
      return "";
    }
    long from = query.number("from", 0, 0, Integer.MAX_VALUE);
    long end = from + query.number("count", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
    var json = new JsonWriter().beginArray();
    for (NodeView.Copy copy : nodeView.copies()) {
      int index = copy.partition().index();
      if (copy.partition().topic().equals(topic.get().id()) && index >= from && index < end) {
        json.begin()
            .put("p", copy.partition().index())
            .put("size", copy.sizeBytes())
            .put("lag", copy.lag());
        if (leadsHere(copy.partition())) {
          localRecordReader
              .ends(copy.partition())
              .ifPresent(ends -> json.put("start", ends.start()).put("end", ends.end()));
        }
        json.end();
      }
    }
    return json.endArray().toString();
  }

  private boolean leadsHere(PartitionId partition) {
    return nodeView
        .image()
        .partition(partition)
        .flatMap(PartitionImage::leader)
        .filter(nodeView.self()::equals)
        .isPresent();
  }

  private String messages(Query query) {
    Optional<TopicImage> topic = topic(query);
    if (topic.isEmpty()) {
      return "";
    }
    int partition = (int) query.number("partition", 0, 0, Integer.MAX_VALUE);
    int most = (int) query.number("limit", 50, 1, MAX_MESSAGES);
    return localRecordReader
        .read(
            new PartitionId(topic.get().id(), partition),
            from(query.value("from").orElse("latest"), most),
            most)
        .map(ConsoleRpcHandler::write)
        .orElse("");
  }

  /** Parses {@code earliest}, {@code latest}, {@code offset:N} or {@code time:MS}. */
  static LocalRecordReader.From from(String from, int most) {
    try {
      if (from.equals("earliest")) {
        return new LocalRecordReader.From.Earliest();
      } else if (from.equals("latest")) {
        return new LocalRecordReader.From.Last(most);
      } else if (from.startsWith("offset:")) {
        return new LocalRecordReader.From.Offset(Long.parseLong(from.substring(7)));
      } else if (from.startsWith("time:")) {
        return new LocalRecordReader.From.Time(Long.parseLong(from.substring(5)));
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new Query.Wrong("'from' takes earliest, latest, offset:N or time:MILLISECONDS");
  }

  private static String write(LocalRecordReader.Reading reading) {
    var json =
        new JsonWriter()
            .begin()
            .put("start", reading.ends().start())
            .put("end", reading.ends().end())
            .put("next", reading.next());
    json.array(
        "messages",
        into -> {
          for (LocalRecordReader.Message message : reading.messages()) {
            into.begin().put("offset", message.offset()).put("time", message.timestampMs());
            put(into, "key", message.key(), message.keySize());
            put(into, "value", message.value(), message.valueSize());
            into.end();
          }
        });
    return json.end().toString();
  }

  /** Writes bytes as Base64. The browser decides whether they are text. */
  private static void put(JsonWriter json, String name, byte[] bytes, int size) {
    json.put(name + "Size", size);
    if (size >= 0) {
      json.put(name, Base64.getEncoder().encodeToString(bytes));
    }
  }

  private String records(Query query) {
    return topic(query)
        .map(topic -> search.answer(topic.id(), RecordQuery.of(query, List.of())))
        .orElse("");
  }

  /**
   * Returns the empty text if another node leads the partition, and {@link #GONE} if it has no such
   * record.
   */
  private String record(Query query) {
    Optional<TopicImage> topic = topic(query);
    if (topic.isEmpty()) {
      return "";
    }
    int index = (int) query.number("partition", 0, 0, Integer.MAX_VALUE);
    long offset = query.number("offset", 0, 0, Long.MAX_VALUE - 1);
    int skip = (int) query.number("skip", 0, 0, Integer.MAX_VALUE);
    var partition = new PartitionId(topic.get().id(), index);
    Optional<LocalRecordReader.Ends> ends = localRecordReader.ends(partition);
    if (ends.isEmpty()) {
      return "";
    }
    var found = new ArrayList<String>(1);
    if (offset >= ends.get().start() && offset < ends.get().end()) {
      localRecordReader.look(
          partition,
          new LocalRecordReader.Stretch(offset, offset + 1),
          false,
          1,
          entry -> found.add(RecordJson.piece(index, entry, skip)));
    }
    return found.isEmpty() ? GONE : found.getFirst();
  }

  private String unread(Query query) {
    var lines = new StringBuilder();
    for (String each : query.needed("at").split(",", -1)) {
      String[] parts = each.split(":", -1);
      if (parts.length != 3) {
        throw new Query.Wrong("'at' takes TOPIC:PARTITION:OFFSET");
      }
      nodeView
          .image()
          .topic(parts[0])
          .flatMap(topic ->
              localRecordReader.unread(
                  new PartitionId(topic.id(), Integer.parseInt(parts[1])),
                  Long.parseLong(parts[2])))
          .ifPresent(unread ->
              lines
                  .append(parts[0])
                  .append(' ')
                  .append(parts[1])
                  .append(' ')
                  .append(unread.end())
                  .append(' ')
                  .append(unread.oldestMs())
                  .append('\n'));
    }
    return lines.toString();
  }

  private String sizes(Query query) {
    Set<String> wanted = Set.of(query.needed("at").split(",", -1));
    var lines = new StringBuilder();
    for (NodeView.Copy copy : nodeView.copies()) {
      String topic =
          nodeView.image().topic(copy.partition().topic()).map(TopicImage::name).orElse("");
      int index = copy.partition().index();
      if (wanted.contains(topic + ":" + index)) {
        lines.append(topic).append(' ').append(index).append(' ').append(copy.sizeBytes());
        lines.append('\n');
      }
    }
    return lines.toString();
  }

  /** Returns the leader of a partition, which answers questions about it. */
  static Optional<NodeId> leader(NodeView nodeView, String topic, int partition) {
    return nodeView
        .image()
        .topic(topic)
        .filter(found -> partition >= 0 && partition < found.partitions().size())
        .flatMap(found -> found.partitions().get(partition).leader());
  }
}
