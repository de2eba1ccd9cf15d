package io.dure.console.login;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** The permissions of a console user under the current ACLs. */
public interface Permissions {
  /** Allows everything. Used when there are no ACLs. */
  Permissions ALL =
      new Permissions() {
        @Override
        public boolean allows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean shows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean showsOnAny(AclOperation operation, ResourceType type) {
          return true;
        }
      };

  /**
   * Thrown if this broker cannot authorize because it has not caught up with the metadata since
   * startup.
   */
  final class Unknown extends RuntimeException {
    public Unknown() {
      super(
          "this broker has not loaded the ACLs yet because it has not reached a majority"
              + " since startup; try again in a moment, or use another broker");
    }
  }

  /**
   * Returns whether the operation is allowed. A denial is logged, as it is for Kafka clients.
   *
   * @throws Unknown if the ACLs are not loaded yet
   */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /**
   * Returns the same as {@link #allows} without logging a denial. Used to filter what a page shows.
   */
  boolean shows(AclOperation operation, ResourceType type, String name);

  /**
   * Returns whether the operation is allowed on at least one resource of the type, whether or not
   * that resource exists.
   */
  boolean showsOnAny(AclOperation operation, ResourceType type);
}
