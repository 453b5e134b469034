using System;

namespace Mainstay
{
    /// <summary>A failed call. The derived class tells whether a write may have been applied.</summary>
    public abstract class MainstayException : Exception
    {
        internal MainstayException(string kind, string message, Exception cause) : base(message, cause) { Kind = kind; }

        /// <summary>The name in the error reference, such as "conflict". It is empty if a proxy sent the error.</summary>
        public string Kind { get; }
    }

    /// <summary>The request was rejected, and has changed nothing.</summary>
    public class RefusedException : MainstayException
    {
        internal RefusedException(Response response, string kind = null) : base(kind ?? response.Kind, response.Detail, null)
        {
            Problem = response.Problem;
        }

        /// <summary>The node's problem document. Its "pointer" names the rejected part of a transaction.</summary>
        public Json Problem { get; }
    }

    /// <summary>An actor's handler has failed, for example with an exception. It has not refused the call.</summary>
    public sealed class TurnFailedException : RefusedException
    {
        internal TurnFailedException(Response response) : base(response, "turn_failed") { }
    }

    /// <summary>The feed cannot continue. Discard your copy, list the collections again, and poll from ResumePosition.</summary>
    public sealed class PositionExpiredException : RefusedException
    {
        internal PositionExpiredException(Response response) : base(response)
        {
            ResumePosition = response.Position(Problem["snapshot"]["revision"]);
        }

        public FeedPosition ResumePosition { get; }
    }

    /// <summary>No node served the request before the timeout. A write was not applied, and you can send it again.</summary>
    public sealed class TryAgainException : MainstayException
    {
        internal TryAgainException(string kind, string message, Exception cause) : base(kind, message, cause) { }
    }

    /// <summary>
    /// The write may have been applied, or may be applied later. Repeat it with the same idempotency key, or fence that key. A write that
    /// you cancel after it was sent also ends with this exception.
    /// </summary>
    public sealed class OutcomeUnknownException : MainstayException
    {
        internal OutcomeUnknownException(string idempotencyKey, string detail, Exception cause)
            : base("outcome_unknown", $"The write may still be applied. Retry or fence the key {idempotencyKey}. {detail}", cause)
        {
            IdempotencyKey = idempotencyKey;
        }

        public string IdempotencyKey { get; }
    }
}
