using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Ui;

namespace Vigil.Server.Hosting.Pages;

/// <summary>Marks connections of listeners that only serve pages for operators.</summary>
internal sealed class PagesListener
{
    private static readonly Page Elsewhere = Page.Text(
        404, "This port serves only gRPC: the JSON gateway and the HTTP endpoints are at --listen-client-http-urls.\n");

    /// <summary>Marks the connections of a listener.</summary>
    public static void Mark(ListenOptions listen) => listen.Use(next => connection =>
    {
        connection.Features.Set(new PagesListener());
        return next(connection);
    });

    /// <summary>Answers requests for pages before the endpoints.</summary>
    public static void Use(IApplicationBuilder app, HttpOptions http)
    {
        var pages = app.ApplicationServices.GetRequiredService<OperatorPages>();
        app.Use(next => context =>
            IsCall(context.Request) ? next(context)
            : http.ListenClientHttpUrls.Count > 0 && context.Features.Get<HandedConnection>() is not null
                ? WriteAsync(context, Elsewhere)
            : ServeAsync(context, next, pages, http is { HasUi: true, HasJsonGateway: true }));
    }

    /// <summary>Whether a request is a gRPC call; these are the most frequent ones and never for a page.</summary>
    private static bool IsCall(HttpRequest request) =>
        HttpMethods.IsPost(request.Method) && HttpProtocol.IsHttp2(request.Protocol);

    private static async Task ServeAsync(HttpContext context, RequestDelegate next, OperatorPages pages, bool hasUi)
    {
        var request = context.Request;
        var isForPages = context.Features.Get<PagesListener>() is not null;
        if (hasUi && !isForPages && context.Features.Get<PeerListener>() is null && UiPage.Is(request))
        {
            await UiPage.WriteAsync(context);
            return;
        }

        if (context.Features.Get<PeerListener>() is not null || !(isForPages || OperatorPages.Has(request.Path)))
        {
            await next(context);
            return;
        }

        var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        await WriteAsync(context, await pages.AnswerAsync(request.Method, target, context.RequestAborted));
    }

    private static Task WriteAsync(HttpContext context, Page page)
    {
        context.Response.StatusCode = page.Status;
        context.Response.ContentType = page.Type;
        context.Response.ContentLength = System.Text.Encoding.UTF8.GetByteCount(page.Body);
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.WriteAsync(page.Body, context.RequestAborted);
    }
}
