using AkkaHa.Api.Endpoints;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaHa.Api.SignIn;

/// <summary>One authorization policy per role, and a fallback policy that protects every endpoint.</summary>
internal static class AccessPolicies
{
    public static void AddAccessPolicies(this IServiceCollection services, params Type[] handlers)
    {
        // AddAuthentication would also create data protection keys, which no scheme here uses.
        services.AddAuthenticationCore(options =>
        {
            foreach (var handler in handlers)
                options.AddScheme(handler.Name, scheme => scheme.HandlerType = handler);
        });
        services.AddSingleton<IAuthorizationMiddlewareResultHandler, Refusals>();
        var policies = services.AddAuthorizationBuilder().AddFallbackPolicy("SignedIn", policy => policy
            .AddAuthenticationSchemes([.. handlers.Select(handler => handler.Name)])
            .RequireAuthenticatedUser()
            .RequireAssertion(access => !access.User.IsInRole(nameof(Role.Viewer)) || MayBeQuery(access.Resource)));
        var roles = Enum.GetValues<Role>();
        foreach (var minimum in roles)
            policies.AddPolicy($"{minimum}", policy => policy.RequireRole(roles.Where(r => r >= minimum).Select(r => $"{r}")));
    }

    /// <exception cref="RefusedException">The caller has a lower role.</exception>
    public static async Task<Caller> RequireAsync(this HttpContext http, Role role)
    {
        var authorization = http.RequestServices.GetRequiredService<IAuthorizationService>();
        return (await authorization.AuthorizeAsync(http.User, $"{role}").ConfigureAwait(false)).Succeeded
            ? Caller.Of(http.User)
            : throw Forbidden(http, $"this needs the role {NameOf(role)}");
    }

    // The gateway endpoint takes queries and commands alike, so its messages are authorized one by one.
    private static bool MayBeQuery(object? resource) => resource is HttpContext { Request: var request }
        && (HttpMethods.IsGet(request.Method) || request.Path == GatewayEndpoint.Path);

    private static RefusedException Forbidden(HttpContext http, string reason)
    {
        var caller = Caller.Of(http.User);
        return new(StatusCodes.Status403Forbidden, $"{caller.Name} has the role {NameOf(caller.Role)}; {reason}");
    }

    private static string NameOf(Role role) => role.ToString().ToLowerInvariant();

    /// <summary>Gives the reason of a refusal to <see cref="ErrorResponses"/>.</summary>
    private sealed class Refusals : IAuthorizationMiddlewareResultHandler
    {
        public async Task HandleAsync(
            RequestDelegate next, HttpContext context, AuthorizationPolicy policy, PolicyAuthorizationResult result)
        {
            if (result.Succeeded)
            {
                await next(context).ConfigureAwait(false);
                return;
            }

            if (result.Forbidden)
                throw Forbidden(context, "that role is read-only");
            foreach (var scheme in policy.AuthenticationSchemes)
            {
                if ((await context.AuthenticateAsync(scheme).ConfigureAwait(false)).Failure is { } failure)
                    throw failure;
            }

            throw new RefusedException(
                StatusCodes.Status401Unauthorized,
                "sign in with a client certificate, a token, or a user name and password");
        }
    }
}
