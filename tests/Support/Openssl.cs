using AkkaHa.Devices.Processes;

namespace AkkaHa.TestSupport;

/// <summary>Certificates as an administrator makes them without AkkaHa.</summary>
internal sealed class Openssl(string folder)
{
    private const string Script = """
        set -e
        mkdir -p "$2"; cd "$2"
        curve="-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
        [ -f ca.pem ] || openssl req -x509 $curve -keyout ca-key.pem -out ca.pem -subj "/CN=authority" -days 3650
        : > index; echo 1000 > serial
        cat > ca.cnf <<EOF
        [ca]
        default_ca = own
        [own]
        database = index
        serial = serial
        new_certs_dir = .
        default_md = sha256
        policy = any
        x509_extensions = holder
        unique_subject = no
        [any]
        commonName = supplied
        [holder]
        basicConstraints = critical,CA:FALSE
        extendedKeyUsage = serverAuth,clientAuth
        subjectAltName = DNS:$3
        EOF
        openssl req $curve -keyout key.pem -out request.pem -subj "/CN=$3"
        openssl ca -batch -notext -config ca.cnf -cert ca.pem -keyfile ca-key.pem -startdate "$4" -enddate "$5" -in request.pem -out certificate.pem
        openssl pkcs12 -export -inkey key.pem -in certificate.pem -out "$1" -passout "pass:$6"
        chmod 600 "$1"
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    /// <summary>The certificate of an authority.</summary>
    public string Authority(string name = "ours") => Path.Combine(folder, name, "ca.pem");

    /// <summary>Issues a certificate as PKCS#12, and creates the authority if there is none yet.</summary>
    /// <param name="holder">The subject.</param>
    /// <param name="begin">The start of its validity.</param>
    /// <param name="end">The end of its validity.</param>
    /// <param name="authority">The issuer.</param>
    /// <param name="password">Its password.</param>
    public async Task<string> Issue(string holder, DateTimeOffset begin, DateTimeOffset end, string authority = "ours", string password = "")
    {
        var file = Path.Combine(folder, $"{Guid.NewGuid():N}.p12");
        var result = await new ToolRunner(TimeProvider.System).RunAsync(new ToolCommand(
            "sh", ["-c", Script, "openssl", file, Path.Combine(folder, authority), holder, Date(begin), Date(end), password], _patience));
        Assert.True(result.Succeeded, result.Error);
        return file;
    }

    private static string Date(DateTimeOffset time) => FormattableString.Invariant($"{time.UtcDateTime:yyyyMMddHHmmss}Z");
}
