package io.dure.console.api;

import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterReader;
import io.dure.rpc.AdminRequest.ReadAuditLog;

/** Serves the newest matching entries of the audit logs of all brokers. */
record AuditApi(ClusterReader reader) {
  private static final int ENTRIES = 200;

  Response list(Query query) {
    return Response.of(
        reader.auditLog(
            new ReadAuditLog(
                query.number("since", 0, 0, Long.MAX_VALUE),
                query.number("until", Long.MAX_VALUE, 0, Long.MAX_VALUE),
                query.given("user"),
                query.given("resource"),
                (int) query.number("limit", ENTRIES, 1, ReadAuditLog.MAX_ENTRIES))));
  }
}
