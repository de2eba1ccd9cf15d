package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/**
 * Groups of requests, with the responses of each in one file. They are sent to one broker in this
 * order.
 */
public enum Family {
  CLUSTER(ClusterExchanges::ask),
  CONFIGS(ConfigExchanges::ask),
  TOPICS(TopicExchanges::ask),
  OFFSETS(OffsetExchanges::ask),
  PRODUCE(ProduceExchanges::ask),
  FETCH(FetchExchanges::ask),
  GROUP_OFFSETS(GroupOffsetExchanges::ask),
  GROUPS(GroupExchanges::ask),
  TXN_OFFSETS(TxnOffsetExchanges::ask),
  TRANSACTIONS(TransactionExchanges::ask),
  REQUESTS(WrittenRequests::askAll);

  static final Path FOLDER = Path.of("src", "test", "resources", "exchanges");

  private interface Asking {
    void ask(Exchange exchange) throws Exception;
  }

  private final Asking asking;

  Family(Asking asking) {
    this.asking = asking;
  }

  Path file() {
    return FOLDER.resolve(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt");
  }

  /** Sends the requests to the local broker at this port, and returns its responses. */
  Map<Question, String> ask(int port) throws Exception {
    try (var exchange = new Exchange(port)) {
      asking.ask(exchange);
      return exchange.answers();
    }
  }

  /** The recorded responses of Apache Kafka. */
  Recording recorded() throws IOException {
    return Recording.read(file());
  }
}
