import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;

/**
 * Holds a permit of a Semaphore through {@code kondctl semaphore hold --stdio}. Needs Java 25 or later, on Linux.
 * docs/sdk/any-language.md shows its use, and docs/stdio.md has the events.
 */
public final class Permit implements AutoCloseable {
  public static final int BUSY = 3, TIMEOUT = 124, LOST = 125;

  public static final class NotHeldException extends Exception {
    private static final long serialVersionUID = 1;
    public final int exitCode; // one of kondctl's

    NotHeldException(String message, int exitCode) {
      super(message);
      this.exitCode = exitCode;
    }
  }

  private final Process kondctl;
  private final CountDownLatch answered = new CountDownLatch(1);
  private volatile long token; // 0 until the grant
  private volatile double stopAt;
  private volatile String whyOver; // null while kondctl waits or holds
  // Seconds that uptime() is behind kondctl's clock: Linux rounds down, and LXCFS counts from the container's start.
  private volatile double lag = 0.01;

  /** Takes the Semaphore's name, and flags such as --wait. An interrupt cancels the wait. */
  public static Permit acquire(String... args) throws NotHeldException, IOException, InterruptedException {
    var permit = new Permit(args);
    try {
      var reader = new Thread(permit::readEvents, "kondctl events");
      reader.setDaemon(true);
      reader.start();
      permit.answered.await();
      if (permit.token == 0) throw new NotHeldException(permit.whyOver, permit.release());
      permit.check();
      return permit;
    } catch (Throwable error) {
      permit.release();
      throw error;
    }
  }

  /** The fencing token. Send it in JSON as a string: many parsers round its 19 digits. */
  public long token() { return token; }

  /** Throws if the permit is lost. Call it before each step of the work, from any thread. */
  public void check() throws NotHeldException, IOException, InterruptedException {
    if (uptime() + lag >= stopAt) Thread.sleep(200); // after a pause of the JVM, a renewal may be unread
    if (uptime() + lag >= stopAt) end("kondctl has not renewed the permit in time");
    if (whyOver != null) throw new NotHeldException(whyOver, LOST);
  }

  /** Releases the permit. Throws if it was lost, also after the last check. */
  @Override
  public void close() throws NotHeldException, IOException {
    int code = release();
    if (code != 0) throw new NotHeldException("the permit is lost: kondctl has exited with " + code, LOST);
  }

  private Permit(String[] args) throws IOException {
    // In another encoding Java would change such a --key, and so take the permit of another key.
    var encodings = List.of(Charset.defaultCharset().name(), System.getProperty("native.encoding"));
    if (!String.join("", args).matches("\\p{ASCII}*") && !encodings.stream().allMatch("UTF-8"::equals)) {
      throw new IllegalArgumentException(List.of(args) + " is not ASCII: start Java with LC_ALL=C.UTF-8");
    }
    boolean isInPath = Arrays.stream(System.getenv().getOrDefault("PATH", "/usr/bin").split(":"))
        .map(directory -> new File(directory, "kondctl")).anyMatch(file -> file.isFile() && file.canExecute());
    var builder = new ProcessBuilder(isInPath ? "kondctl" : "/konductor/bin/kondctl",
        "semaphore", "hold", "--stdio", "--parent-pid=" + ProcessHandle.current().pid());
    Collections.addAll(builder.command(), args);
    kondctl = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private int release() throws IOException {
    end("the permit is released");
    kondctl.getOutputStream().close();
    return kondctl.onExit().join().exitValue();
  }

  private void readEvents() {
    try (var events = kondctl.inputReader()) {
      for (String line; (line = events.readLine()) != null;) {
        lag = Math.max(lag, Double.parseDouble(field(line, "now")) - uptime());
        switch (field(line, "event")) {
          case "granted" -> {
            stopAt = Double.parseDouble(field(line, "stopAt"));
            token = Long.parseLong(field(line, "token"));
            answered.countDown();
          }
          case "renewed" -> stopAt = Double.parseDouble(field(line, "stopAt"));
          case "revoking", "lost", "ended" -> end(field(line, "message"));
        }
      }
    } catch (IOException | NumberFormatException error) {
      end("cannot read the events of kondctl: " + error);
    } finally {
      end("kondctl has exited, and holds no permit; see its stderr");
    }
  }

  private synchronized void end(String why) {
    if (whyOver == null) whyOver = why;
    answered.countDown();
  }

  /** A number, a string with its escapes, or "" if the field is missing. Use your JSON library if you have one. */
  private static String field(String json, String name) {
    var match = Pattern.compile("[{,]\"" + name + "\":(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|([^,}]+))").matcher(json);
    return match.find() ? match.group(match.group(1) != null ? 1 : 2) : "";
  }

  /** CLOCK_BOOTTIME. Unlike System.nanoTime(), it counts while the machine is suspended. */
  private static double uptime() throws IOException {
    return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
  }
}
