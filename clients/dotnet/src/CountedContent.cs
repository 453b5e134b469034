using System.IO;
using System.Net;
using System.Net.Http;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>
    /// The body of a write. HttpClient does not say whether a failed request was sent, and may resend a request silently. A node cannot
    /// apply a write without its body, so counting the transmissions answers both questions.
    /// </summary>
    internal sealed class CountedContent : HttpContent
    {
        private readonly object _lock = new object();
        private readonly byte[] _body;
        private int _transmissions;
        private bool _isStopped;

        public CountedContent(byte[] body)
        {
            _body = body;
            Headers.Add("Content-Type", "application/json");
        }

        /// <summary>Prevents further transmissions, and returns how many have begun.</summary>
        public int StopSending()
        {
            lock (_lock)
            {
                _isStopped = true;
                return _transmissions;
            }
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext context)
        {
            lock (_lock)
            {
                if (_isStopped)
                    throw new IOException("The attempt has ended.");
                _transmissions++;
            }
            return stream.WriteAsync(_body, 0, _body.Length);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _body.Length;
            return true;
        }
    }
}
