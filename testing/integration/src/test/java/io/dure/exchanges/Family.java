package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/**
 * The request families, each with one file of recorded responses. They are sent to a single broker
 * in declaration order.
 */
public enum Family {
  CLUSTER(ClusterExchanges::run),
  CONFIGS(ConfigExchanges::run),
  TOPICS(TopicExchanges::run),
  OFFSETS(OffsetExchanges::run),
  PRODUCE(ProduceExchanges::run),
  FETCH(FetchExchanges::run),
  GROUP_OFFSETS(GroupOffsetExchanges::run),
  GROUPS(GroupExchanges::run),
  TXN_OFFSETS(TxnOffsetExchanges::run),
  TRANSACTIONS(TransactionExchanges::run),
  REQUESTS(WrittenRequests::sendAll),
  SHARE_CONFIGS(ShareConfigExchanges::run),
  SHARE_FETCH(ShareFetchExchanges::run),
  STREAMS_CONFIGS(StreamsConfigExchanges::run);

  static final Path DIRECTORY = Path.of("src", "test", "resources", "exchanges");

  private interface Script {
    void run(Exchange exchange) throws Exception;
  }

  private final Script script;

  Family(Script script) {
    this.script = script;
  }

  Path file() {
    return DIRECTORY.resolve(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt");
  }

  /** Sends the requests to the local broker on the given port and returns its responses. */
  Map<RequestKey, String> run(int port) throws Exception {
    try (var exchange = new Exchange(port)) {
      script.run(exchange);
      return exchange.answers();
    }
  }

  /** Returns the recorded responses of Apache Kafka. */
  Recording recorded() throws IOException {
    return Recording.read(file());
  }
}
