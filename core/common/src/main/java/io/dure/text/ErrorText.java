package io.dure.text;

import java.io.EOFException;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Describes an exception for operators, without its class name. The message of several JDK
 * exceptions is only a path or a host name, so the cause is added in words.
 */
public final class ErrorText {
  private ErrorText() {}

  public static String of(Throwable error) {
    String message = error.getMessage();
    return switch (error) {
      case AccessDeniedException _ -> "permission denied: " + message;
      case NoSuchFileException _ -> "no such file or directory: " + message;
      case NotDirectoryException _ -> "not a directory: " + message;
      case FileAlreadyExistsException _ -> "file already exists: " + message;
      case UnknownHostException _ -> "unknown host " + message;
      case CharacterCodingException _ -> "the text is not valid UTF-8";
      case EOFException _ when message == null -> "the connection was closed";
      case BufferUnderflowException _ -> "the data ends unexpectedly";
      default -> message == null ? "unexpected error" : message;
    };
  }
}
