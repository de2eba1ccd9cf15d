package io.dure.bench;

import java.util.List;

/** Copies one topic from a source cluster to a target cluster. */
interface Copier {
  /** Returns the name of the copier, which is also the name of its topic. */
  String name();

  /** Returns the processes that the copier needs in addition to the brokers. */
  List<Long> pids();

  /** Stops copying, so that a backlog can build up. */
  void suspend() throws Exception;

  void resume() throws Exception;
}
