package io.dure.console.api;

import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterReader;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves the rows of the brokers' tables of clients that the user may see. */
record ClientListApi(ClusterReader reader) {
  Response list(Query query) {
    String sort = query.given("sort").orElse("traffic");
    Order order =
        Stream.of(Order.values())
            .filter(it -> it.name().equalsIgnoreCase(sort))
            .findAny()
            .orElseThrow(() -> new Query.InvalidQueryException("unknown sort key: " + sort));
    var selection =
        new Selection(query.value("principal"), query.value("clientId"), query.value("host"));
    Scope scope = query.flag("all") ? Scope.ALL : Scope.ACTIVE;
    return Response.of(
        reader.clients(
            new ListClients(selection, scope, Optional.empty(), query.flag("uses"), order)));
  }
}
