using System;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Mainstay
{
    /// <summary>Verifies servers against the roots in a PEM file. .NET Standard 2.0 has no custom trust store.</summary>
    internal sealed class PrivateAuthority
    {
        private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

        private readonly X509Certificate2[] _trusted;

        public PrivateAuthority(string file)
        {
            _trusted = Regex.Matches(File.ReadAllText(file), "-----BEGIN CERTIFICATE-----([^-]+)-----END").Cast<Match>()
                .Select(match => new X509Certificate2(Convert.FromBase64String(match.Groups[1].Value))).ToArray();
            if (_trusted.Length == 0)
                throw new ArgumentException($"{file} contains no CA certificate in PEM format.");
        }

        public bool Accepts(HttpRequestMessage request, X509Certificate2 certificate, X509Chain presented, SslPolicyErrors errors)
        {
            if ((errors & ~SslPolicyErrors.RemoteCertificateChainErrors) != 0)
                throw new AuthenticationException($"The certificate is not valid for the host {request.RequestUri.Host}.");
            using (var chain = new X509Chain())
            {
                chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
                chain.ChainPolicy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
                chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
                chain.ChainPolicy.ExtraStore.AddRange(_trusted);
                foreach (X509ChainElement element in presented.ChainElements)
                    chain.ChainPolicy.ExtraStore.Add(element.Certificate);
                // With the flag above, Build accepts any root and even an incomplete chain, so both are checked here.
                if (chain.Build(certificate) && chain.ChainStatus.All(status => status.Status == X509ChainStatusFlags.UntrustedRoot))
                {
                    byte[] root = chain.ChainElements[chain.ChainElements.Count - 1].Certificate.RawData;
                    if (_trusted.Any(trusted => trusted.RawData.SequenceEqual(root)))
                        return true;
                }
                string reasons = string.Join(", ", chain.ChainStatus.Select(status => status.Status));
                throw new AuthenticationException($"The certificate is not trusted ({reasons}). CaFile must contain its root CA.");
            }
        }
    }
}
