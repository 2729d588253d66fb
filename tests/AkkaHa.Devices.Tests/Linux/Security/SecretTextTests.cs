using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Tests.Linux.Security;

[Trait("Tier", "Quick")]
public sealed class SecretTextTests
{
    [Theory]
    [InlineData("iscsi://joe%s3cret@nas/iqn.2026-01.a:b/1", "iscsi://<hidden>@nas/iqn.2026-01.a:b/1")]
    [InlineData("'iscsi://joe%s3 c/r@t@nas:3260/iqn/1' failed", "'iscsi://<hidden>@nas:3260/iqn/1' failed")]
    [InlineData("https://joe:1234@web/a.iso, ftp://b:c@d/e", "https://<hidden>@web/a.iso, ftp://<hidden>@d/e")]
    [InlineData("https://s3/a.iso?X-Amz-Signature=abc is gone", "https://s3/a.iso?<hidden> is gone")]
    [InlineData("iscsi://nas/iqn/1?target_password=s3cret", "iscsi://nas/iqn/1?target_password=<hidden>")]
    [InlineData("rbd:vms/a:id=admin:key=AQBs3cret==", "rbd:vms/a:id=admin:key=<hidden>")]
    [InlineData("""json:{"password": "s3\"cret","lun":1}""", """json:{"password": <hidden>,"lun":1}""")]
    [InlineData("qemu-system-x86_64: -object secret,data=x: no id", "qemu-system-x86_64: -object <hidden>: no id")]
    public void A_secret_is_hidden_and_the_rest_stays(string text, string expected)
    {
        Assert.Equal(expected, SecretText.Hide(text));
        Assert.Equal(expected, SecretText.Hide(expected));
    }

    [Theory]
    [InlineData("qemu+ssh://root@pve2/system")]
    [InlineData("nbd://nas:10809/a was added by root@pve1")]
    [InlineData("https://pve1:4480. Ask root@pve1")]
    [InlineData("nbd://[fd00::1]:10809/a@b")]
    [InlineData("qemu+unix:///system?socket=/run/libvirt/sock")]
    [InlineData("rbd:vms/a@snapshot:keyring=/etc/ceph/keyring")]
    public void A_text_without_a_secret_is_unchanged(string text) => Assert.Equal(text, SecretText.Hide(text));
}
