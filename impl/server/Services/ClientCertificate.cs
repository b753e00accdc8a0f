using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Vigil.Server.Concurrency;

namespace Vigil.Server;

/// <summary>Identifies a caller by its client certificate.</summary>
internal static class ClientCertificate
{
    private const string CommonName = "2.5.4.3";

    /// <summary>
    /// The common name of the caller's certificate; null without TLS, without a certificate or a common name, or if
    /// the certificate was not verified.
    /// </summary>
    public static string? CommonNameOf(ServerCallContext context) =>
        context is UncancelableCall call ? call.CommonName
            : context.AuthContext.IsPeerAuthenticated
                ? context.GetHttpContext().Features.Get<VerifiedClient>()?.CommonName
            : null;

    /// <summary>The last common name of a certificate's subject, as in Go; null if there is none.</summary>
    internal static string? CommonNameOf(X509Certificate2 certificate) => certificate.SubjectName
        .EnumerateRelativeDistinguishedNames(reversed: false)
        .SelectMany(AttributesOf)
        .LastOrDefault(attribute => attribute.GetSingleElementType().Value == CommonName)
        ?.GetSingleElementValue();

    /// <summary>
    /// Splits a part of a name with several attributes, such as <c>CN=alice+OU=sales</c>, which .NET does not read.
    /// </summary>
    private static IEnumerable<X500RelativeDistinguishedName> AttributesOf(X500RelativeDistinguishedName part)
    {
        if (!part.HasMultipleElements)
        {
            return [part];
        }

        var attributes = new AsnReader(part.RawData, AsnEncodingRules.DER).ReadSetOf(skipSortOrderValidation: true);
        var single = new AsnWriter(AsnEncodingRules.DER);
        using (single.PushSequence())
        {
            while (attributes.HasData)
            {
                using (single.PushSetOf())
                {
                    single.WriteEncodedValue(attributes.ReadEncodedValue().Span);
                }
            }
        }

        return new X500DistinguishedName(single.Encode()).EnumerateRelativeDistinguishedNames(reversed: false);
    }
}
