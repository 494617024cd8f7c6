using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Machine.Service.Host;

/// <summary>Copies of the cluster's authority with a name constraint (RFC 5280, 4.2.1.10), by which a port refuses some holders.</summary>
/// <remarks>
/// Patroni cannot check a client's name, and etcd's --client-cert-allowed-hostname breaks its JSON API. Both honor the constraints of a
/// trusted certificate and do not verify its own signature, so a copy needs no key and always has the same text.
/// </remarks>
internal static class LimitedAuthority
{
    private const string NameConstraints = "2.5.29.30";

    private static readonly Asn1Tag Extensions = new(TagClass.ContextSpecific, 3, isConstructed: true);
    private static readonly Asn1Tag ExcludedSubtrees = new(TagClass.ContextSpecific, 1, isConstructed: true);
    private static readonly Asn1Tag DnsName = new(TagClass.ContextSpecific, 2);

    public static IEnumerable<GeneratedFile> FilesOf(MachineLayout layout) => layout.Role.Engines()
        .SelectMany(CertificateHolders.AdmissionsOf)
        .Select(admission => new GeneratedFile(admission.File, Excluding(layout.Cluster.Authority, admission.Refused)));

    /// <param name="authority">During a rotation, it has two certificates.</param>
    private static string Excluding(string authority, string[] names)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(authority);
        return string.Concat(certificates.Select(certificate =>
        {
            using (certificate)
            {
                return PemEncoding.WriteString("CERTIFICATE", Constrain(certificate.RawData, names)) + "\n";
            }
        }));
    }

    private static byte[] Constrain(byte[] certificate, string[] names)
    {
        AsnReader whole = new AsnReader(certificate, AsnEncodingRules.DER).ReadSequence();
        AsnReader signed = whole.ReadSequence();
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            using (writer.PushSequence())
            {
                Copy(signed, writer);
                using (writer.PushSequence(Extensions))
                using (writer.PushSequence())
                {
                    Copy(signed.ReadSequence(Extensions).ReadSequence(), writer);
                    WriteConstraint(names, writer);
                }
            }

            Copy(whole, writer);
        }

        return writer.Encode();
    }

    /// <summary>Copies the remaining values, or those before the extensions.</summary>
    private static void Copy(AsnReader reader, AsnWriter writer)
    {
        while (reader.HasData && reader.PeekTag() != Extensions)
        {
            writer.WriteEncodedValue(reader.ReadEncodedValue().Span);
        }
    }

    private static void WriteConstraint(string[] names, AsnWriter writer)
    {
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(NameConstraints);
            writer.WriteBoolean(true);
            using (writer.PushOctetString())
            using (writer.PushSequence())
            using (writer.PushSequence(ExcludedSubtrees))
            {
                foreach (string name in names)
                {
                    using (writer.PushSequence())
                    {
                        writer.WriteCharacterString(UniversalTagNumber.IA5String, name, DnsName);
                    }
                }
            }
        }
    }
}
