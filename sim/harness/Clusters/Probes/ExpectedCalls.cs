using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>Makes calls to one server and compares the responses with etcd's.</summary>
/// <param name="server">The server's name, for reports.</param>
/// <param name="clock">The clock for timeouts.</param>
/// <param name="headers">The headers of each call; null for none.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class ExpectedCalls(
    string server, TimeProvider clock, Metadata? headers, Action<Law, string> fail)
{
    /// <summary>Longer than a member's request timeout.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Makes a call that must succeed.</summary>
    /// <param name="start">Starts the call.</param>
    /// <param name="isRight">Whether the response matches etcd's; null to accept any response.</param>
    /// <returns>The response; null when there was none or it was wrong.</returns>
    public async Task<T?> AnswerAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, Func<T, bool>? isRight = null)
        where T : class =>
        CheckAnswer(await EndOfAsync(start), isRight);

    /// <summary>Checks how a call that must succeed has ended.</summary>
    /// <param name="end">The response or the exception.</param>
    /// <param name="isRight">Whether the response matches etcd's; null to accept any response.</param>
    /// <returns>The response; null when there was none or it was wrong.</returns>
    public T? CheckAnswer<T>(object end, Func<T, bool>? isRight = null)
        where T : class
    {
        if (end is T answer && isRight?.Invoke(answer) != false)
        {
            return answer;
        }

        Fail($"ended a call for {typeof(T).Name} with {Word(end)}");
        return null;
    }

    /// <summary>Sends one request on a stream and reads one response.</summary>
    /// <param name="start">Opens the stream.</param>
    /// <param name="request">The request.</param>
    /// <param name="isRight">Whether the response matches etcd's.</param>
    public async Task AnswerFirstAsync<TRequest, TResponse>(
        Func<CallOptions, AsyncDuplexStreamingCall<TRequest, TResponse>> start,
        TRequest request,
        Func<TResponse, bool> isRight)
        where TResponse : class
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        object end = "no response";
        try
        {
            using var stream = start(new CallOptions(headers, cancellationToken: timeout.Token));
            await stream.RequestStream.WriteAsync(request);
            if (await stream.ResponseStream.MoveNext(default))
            {
                end = stream.ResponseStream.Current;
            }
        }
        catch (RpcException failure)
        {
            end = failure;
        }

        if (end is not TResponse answer || !isRight(answer))
        {
            Fail($"responded to {request} with {Word(end)}");
        }
    }

    /// <summary>Makes a call that must be refused.</summary>
    /// <param name="start">Starts the call.</param>
    /// <param name="refusal">The expected error.</param>
    public async Task RefuseAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, EtcdError refusal)
        where T : class =>
        Check($"a call for {typeof(T).Name}", await EndOfAsync(start), refusal);

    /// <summary>Reads a stream until it ends; returns the exception, or a note that there was none.</summary>
    /// <param name="stream">The stream, on which nothing has been sent yet.</param>
    /// <param name="first">The only request.</param>
    /// <param name="onAnswered">Called once with the first response; null for none.</param>
    public static async Task<object> EndOfAsync<TRequest, TResponse>(
        AsyncDuplexStreamingCall<TRequest, TResponse> stream, TRequest first, Action? onAnswered = null)
    {
        using (stream)
        {
            try
            {
                await stream.RequestStream.WriteAsync(first);
                while (await stream.ResponseStream.MoveNext(default))
                {
                    onAnswered?.Invoke();
                    onAnswered = null;
                }

                return "no error";
            }
            catch (RpcException failure)
            {
                return failure;
            }
        }
    }

    /// <summary>Compares how a call ended with etcd's error.</summary>
    public void Check(string what, object end, EtcdError refusal)
    {
        if (end is not RpcException failure || !refusal.Is(failure))
        {
            fail(Law.Compatible, $"{server} ended {what} with {Word(end)}; etcd would end it with \"{refusal}\".");
        }
    }

    /// <summary>Reports a difference from etcd.</summary>
    /// <param name="what">What the server did.</param>
    public void Fail(string what) => fail(Law.Compatible, $"{server} {what}, unlike etcd.");

    /// <summary>Makes a call and returns how it ended: the response or the exception.</summary>
    public async Task<object> EndOfAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start)
        where T : class
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        try
        {
            using var call = start(new CallOptions(headers, cancellationToken: timeout.Token));
            return await call.ResponseAsync;
        }
        catch (RpcException failure)
        {
            return failure;
        }
    }

    private static string Word(object end) => end switch
    {
        RpcException failure => $"{failure.Status}",
        IMessage response => response.ToText(),
        _ => $"{end}",
    };
}
