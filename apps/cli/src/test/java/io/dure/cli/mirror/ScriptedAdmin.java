package io.dure.cli.mirror;

import io.dure.rpc.AdminRequest;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Responds to requests with a function, and records them. A returned exception is thrown. */
final class ScriptedAdmin implements AdminCalls {
  final List<AdminRequest<?>> requests = new ArrayList<>();

  private final Function<AdminRequest<?>, Object> responses;

  ScriptedAdmin(Function<AdminRequest<?>, Object> responses) {
    this.responses = responses;
  }

  /** Gives the responses in order, and repeats the last one. */
  static ScriptedAdmin of(Object... responses) {
    var rest = new ArrayDeque<>(List.of(responses));
    return new ScriptedAdmin(_ -> rest.size() > 1 ? rest.remove() : rest.element());
  }

  @Override
  @SuppressWarnings("unchecked")
  public synchronized <R> R call(AdminRequest<R> request) {
    requests.add(request);
    return (R)
        switch (responses.apply(request)) {
          case RuntimeException failure -> throw failure;
          case MirrorReport report ->
              new MirrorAdminRequest.DescribeMirrors.Response(List.of(report));
          case Object response -> response;
        };
  }
}
