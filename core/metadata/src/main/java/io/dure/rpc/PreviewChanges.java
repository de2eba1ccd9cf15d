package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.wire.AdminFrame;
import java.util.List;

/**
 * Asks what would happen if the sender made all of these changes, and changes nothing. The response
 * names nothing that the sender may not describe.
 */
@Id(AdminFrame.PREVIEW_CHANGES)
public record PreviewChanges(List<ProposedChange> changes)
    implements AdminRequest<PreviewChanges.Response> {
  /**
   * @param consequences in the order of the changes
   */
  public record Response(List<Consequence> consequences) {}
}
