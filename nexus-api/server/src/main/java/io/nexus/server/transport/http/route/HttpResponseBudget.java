package io.nexus.server.transport.http.route;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.nexus.server.transport.ResponseMemory;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;

/** Applies {@link ResponseMemory} to HTTP. It refuses only the responses to GET, because OVERLOADED promises that nothing was changed. */
final class HttpResponseBudget {

    private HttpResponseBudget() {}

    /** Takes the response's share until it is sent. Returns false if the request has to be refused. */
    static boolean admits(Context context, int bytes, ResponseMemory memory) {
        if (!ResponseMemory.isLarge(bytes) || !context.method().equals(HandlerType.GET)) {
            return true;
        }
        Request request = ServletContextRequest.getServletContextRequest(context.req());
        Runnable share = memory.tryTake(bytes);
        if (share == null) {
            return false;
        }
        // The idle timeout would not end a client that reads a few bytes now and then.
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        Scheduler.Task close = request.getComponents()
                .getScheduler()
                .schedule(
                        () -> {
                            share.run();
                            connection.close();
                        },
                        ResponseMemory.SENDING_TIME_MAX);
        Request.addCompletionListener(request, failure -> {
            close.cancel();
            share.run();
        });
        return true;
    }
}
